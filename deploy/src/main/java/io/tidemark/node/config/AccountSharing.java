package io.tidemark.node.config;

import io.tidemark.gateway.access.AccountOutline;
import io.tidemark.gateway.subject.AccountImports;
import io.tidemark.gateway.subject.AccountImports.ImportRoute;
import io.tidemark.gateway.subject.SubjectMappings;
import io.tidemark.gateway.subject.interest.SubjectImport;
import io.tidemark.gateway.subject.interest.SubjectImport.Answers;
import io.tidemark.node.config.ConfigDraft.AccountDraft;
import io.tidemark.node.config.SharingKeys.ExportDraft;
import io.tidemark.node.config.SharingKeys.ImportDraft;
import io.tidemark.node.config.SharingKeys.SourceDraft;
import io.tidemark.node.config.syntax.ConfigException;
import io.tidemark.stream.model.subject.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Resolves the accounts' imports against the other accounts' exports. */
final class AccountSharing {
    private final Map<String, AccountDraft> accounts;
    private final List<ImportRoute> ways = new ArrayList<>();

    private AccountSharing(Map<String, AccountDraft> accounts) {
        this.accounts = accounts;
    }

    /** Throws {@link ConfigException} for an import without a matching export to that account. */
    static AccountImports of(Map<String, AccountDraft> accounts, SubjectMappings ofDefaultAccount) {
        AccountSharing sharing = new AccountSharing(accounts);
        Map<String, SubjectMappings> mappings = new HashMap<>();
        mappings.put("$G", ofDefaultAccount);
        accounts.forEach((name, account) -> {
            mappings.put(name, account.mappings);
            account.exports.forEach(export -> checkLatency(account, export));
            account.imports.forEach(wanted -> sharing.add(name, wanted));
        });
        return new AccountImports(sharing.ways, mappings);
    }

    private static void checkLatency(AccountDraft account, ExportDraft export) {
        try {
            if (export.latency != null) {
                export.latency.checkExport(
                        !export.responseType.equals("Singleton"),
                        account.exports.stream().map(each -> each.service));
            }
        } catch (IllegalArgumentException unusable) {
            throw new ConfigException(
                    "Error adding service export \"" + export.service + "\": " + unusable.getMessage());
        }
    }

    static AccountOutline outline(AccountDraft account) {
        List<AccountOutline.Export> exports = new ArrayList<>();
        for (ExportDraft export : account.exports) {
            List<String> approved = export.accounts == null ? List.of() : export.accounts;
            exports.add(
                    export.service.isEmpty()
                            ? new AccountOutline.Export("stream", export.stream, "", false, approved, null)
                            : new AccountOutline.Export(
                                    "service", export.service, export.responseType, false, approved, export.latency));
        }
        List<AccountOutline.Import> imports = new ArrayList<>();
        for (ImportDraft wanted : account.imports) {
            SourceDraft source = wanted.stream == null ? wanted.service : wanted.stream;
            if (source != null) {
                String type = wanted.stream == null ? "service" : "stream";
                imports.add(new AccountOutline.Import(
                        type, source.account, source.subject, local(wanted, source), true, wanted.share));
            }
        }
        return new AccountOutline(exports, imports, null);
    }

    /** The subject in the importing account. */
    private static String local(ImportDraft wanted, SourceDraft source) {
        if (!wanted.to.isEmpty()) {
            return wanted.to;
        }
        return wanted.stream == null || wanted.prefix.isEmpty() ? source.subject : wanted.prefix + "." + source.subject;
    }

    private void add(String account, ImportDraft wanted) {
        try {
            if (wanted.stream != null) {
                addStream(account, wanted, wanted.stream);
            } else if (wanted.service != null) {
                addService(account, wanted, wanted.service);
            }
        } catch (IllegalArgumentException unusable) {
            throw new ConfigException("Error adding import of account \"" + account + "\": " + unusable.getMessage());
        }
    }

    private void addStream(String account, ImportDraft wanted, SourceDraft source) {
        export("stream", account, source);
        String to = local(wanted, source);
        ways.add(new ImportRoute(
                source.account,
                source.subject,
                new SubjectImport(account, SubjectImport.mapper(source.subject, to), null)));
    }

    private void addService(String account, ImportDraft wanted, SourceDraft source) {
        ExportDraft export = export("service", account, source);
        String here = local(wanted, source);
        ways.add(new ImportRoute(
                account,
                SubjectImport.pattern(here),
                new SubjectImport(
                        source.account,
                        SubjectImport.reverseMapper(source.subject, here),
                        new Answers(
                                !export.responseType.equals("Singleton"),
                                export.threshold,
                                export.latency,
                                wanted.share))));
    }

    private ExportDraft export(String kind, String account, SourceDraft source) {
        AccountDraft exporting = accounts.get(source.account);
        if (exporting == null) {
            throw new ConfigException("\"" + source.account + "\" account not defined for " + kind + " import");
        }
        // An export of exactly the imported service takes precedence over one with wildcards.
        List<ExportDraft> exports = new ArrayList<>(exporting.exports);
        exports.sort(Comparator.comparing(export -> !export.service.equals(source.subject)));
        for (ExportDraft export : exports) {
            String subject = kind.equals("stream") ? export.stream : export.service;
            boolean isMeant = export.accountPosition > 0
                    ? account.equals(tokenAt(export.accountPosition, source.subject))
                    : export.accounts == null || export.accounts.contains(account);
            if (isMeant && !subject.isEmpty() && new Subject(subject).covers(new Subject(source.subject))) {
                return export;
            }
        }
        throw new ConfigException(
                "Error adding " + kind + " import \"" + source.subject + "\": " + kind + " import not authorized");
    }

    private static String tokenAt(int position, String subject) {
        String[] tokens = subject.split("\\.", -1);
        return position <= tokens.length ? tokens[position - 1] : "";
    }
}
