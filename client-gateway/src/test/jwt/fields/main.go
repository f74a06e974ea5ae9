// Lists the fields of the jwt library's claims with their JSON types:
//
//	go run ./fields > ../../main/resources/io/tidemark/gateway/access/jwt/jwt-fields.txt
package main

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/nats-io/jwt/v2"
)

// Types that the library writes otherwise than their Go type says.
var written = map[reflect.Type]string{
	reflect.TypeFor[jwt.ExportType]():   "text",
	reflect.TypeFor[jwt.ScopeType]():    "text",
	reflect.TypeFor[jwt.SamplingRate](): "text|number",
}

func describe(kind, path string, t reflect.Type) {
	line := func(path, name string) { fmt.Println(kind, path, name) }
	if name, ok := written[t]; ok {
		line(path, name)
		return
	}
	switch {
	case t == reflect.TypeFor[jwt.SigningKeys]():
		line(path, "list")
		line(path+".[]", "text|object")
		members(kind, path+".[].", reflect.TypeFor[jwt.UserScope]())
	case t == reflect.TypeFor[jwt.CIDRList]():
		line(path, "text|list")
		line(path+".[]", "text")
	case t.Kind() == reflect.Pointer:
		describe(kind, path, t.Elem())
	case t.Kind() == reflect.Struct:
		line(path, "object")
		members(kind, path+".", t)
	case t.Kind() == reflect.Slice:
		line(path, "list")
		describe(kind, path+".[]", t.Elem())
	case t.Kind() == reflect.Map:
		line(path, "object")
		describe(kind, path+".{}", t.Elem())
	case t.Kind() == reflect.String:
		line(path, "text")
	case t.Kind() == reflect.Bool:
		line(path, "flag")
	default:
		line(path, "number")
	}
}

func members(kind, prefix string, t reflect.Type) {
	for i := range t.NumField() {
		field := t.Field(i)
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			describe(kind, prefix+name, field.Type)
		} else if field.Anonymous {
			members(kind, prefix, field.Type)
		}
	}
}

func main() {
	fmt.Println("# Made by src/test/jwt/fields: type of claim, path, JSON type. [] is a list's element, {} a map's value.")
	members("operator", "", reflect.TypeFor[jwt.OperatorClaims]())
	members("account", "", reflect.TypeFor[jwt.AccountClaims]())
	members("user", "", reflect.TypeFor[jwt.UserClaims]())
	members("activation", "", reflect.TypeFor[jwt.ActivationClaims]())
	members("authorization_response", "", reflect.TypeFor[jwt.AuthorizationResponseClaims]())
}
