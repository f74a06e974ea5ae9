package io.tidemark.node.backend;

import io.tidemark.gateway.api.template.TemplateCatalog;
import io.tidemark.gateway.api.template.TemplateStreams;
import io.tidemark.gateway.api.template.UnusedStreams;
import io.tidemark.gateway.subject.StreamSubjects;
import io.tidemark.meta.MetaGroup;
import io.tidemark.meta.image.Templates;
import io.tidemark.raft.GroupHost;
import io.tidemark.stream.StreamClient;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Keeps the routing of messages in step with the templates, and looks for unused streams. Runs on the meta thread. */
final class TemplateSetup {
    private final TemplateCatalog catalog;
    private final TemplateStreams creator;
    private final StreamSubjects subjects;
    private final ScheduledExecutorService metaThread;
    private Templates routed = Templates.NONE;

    TemplateSetup(
            TemplateCatalog catalog,
            TemplateStreams creator,
            StreamSubjects subjects,
            ScheduledExecutorService metaThread) {
        this.catalog = catalog;
        this.creator = creator;
        this.subjects = subjects;
        this.metaThread = metaThread;
    }

    void start(MetaGroup meta, StreamClient client, GroupHost host) {
        meta.watch(image -> route());
        UnusedStreams unused = new UnusedStreams(
                meta::image,
                catalog,
                creator,
                client,
                stream -> host.find(stream.group())
                        .filter(group -> group.leadership().isLeader())
                        .isPresent());
        metaThread.scheduleWithFixedDelay(() -> unused.tick(System.nanoTime()), 1, 1, TimeUnit.SECONDS);
    }

    /** Sets the templates of the configuration file. Any thread. */
    void configure(Templates configured) {
        catalog.configure(configured);
        metaThread.execute(this::route);
    }

    @SuppressWarnings("ReferenceEquality") // The catalog keeps its instance until a template changes.
    private void route() {
        Templates current = catalog.current();
        if (current != routed) {
            routed = current;
            subjects.templates(current.all(), creator);
        }
    }
}
