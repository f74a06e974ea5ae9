package io.tidemark.stream.leader.context;

import io.tidemark.storage.View;
import io.tidemark.stream.state.read.StreamReader;
import org.jspecify.annotations.Nullable;

/** One view shared by all reads of one executor run, opened on first use. */
public final class LazyView implements AutoCloseable {
    private final LeaderLog log;
    private final int stream;
    private @Nullable View view;
    private @Nullable StreamReader reader;

    public LazyView(LeaderLog log, int stream) {
        this.log = log;
        this.stream = stream;
    }

    public View view() {
        if (view == null) {
            view = log.localView();
        }
        return view;
    }

    public StreamReader reader() {
        if (reader == null) {
            reader = new StreamReader(view(), stream);
        }
        return reader;
    }

    @Override
    public void close() {
        if (view != null) {
            view.close();
        }
        view = null;
        reader = null;
    }
}
