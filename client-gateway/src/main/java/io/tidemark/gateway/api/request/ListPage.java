package io.tidemark.gateway.api.request;

import io.tidemark.gateway.json.Json;
import java.util.List;

/**
 * One page of a sorted list.
 *
 * @param total the size of the whole list
 * @param offset the index of the page's first item; equal to {@code total} if the requested offset was larger
 * @param limit the maximum number of items per page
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
