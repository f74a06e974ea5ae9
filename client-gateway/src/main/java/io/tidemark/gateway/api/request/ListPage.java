package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.Json;
import java.util.List;

/**
 * A part of a sorted list.
 *
 * @param total of the whole list
 * @param offset of the first item here; the total where the request asked for more
 * @param limit how many items a page has at most
 */
public record ListPage<T>(int total, int offset, int limit, List<T> items) {
    public static final int NAMES = 1024;
    public static final int INFOS = 256;
    public static final int SUBJECTS = 100_000;

    public static <T> ListPage<T> of(List<T> all, int offset, int limit) {
        int from = Math.max(0, Math.min(offset, all.size()));
        return new ListPage<>(all.size(), from, limit, all.subList(from, Math.min(all.size(), from + limit)));
    }

    public void write(Json json) {
        json.number("total", total).number("offset", offset).number("limit", limit);
    }
}
