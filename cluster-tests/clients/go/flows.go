package main

import (
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	patience = 10 * time.Second
	// How long a pull waits that is to get nothing.
	moment = 300 * time.Millisecond
)

// store publishes one message to each subject, with the subject as its content.
func (p *program) store(subjects ...string) {
	for _, subject := range subjects {
		if _, err := p.js.Publish(p.ctx, subject, []byte(subject)); err != nil {
			panic(err)
		}
	}
}

func (p *program) consumerOf(stream jetstream.Stream, config jetstream.ConsumerConfig) jetstream.Consumer {
	consumer, err := stream.CreateConsumer(p.ctx, config)
	if err != nil {
		panic(err)
	}
	return consumer
}

// take returns the messages of one pull.
func take(consumer jetstream.Consumer, count int, wait time.Duration, options ...jetstream.FetchOpt) []jetstream.Msg {
	batch, err := consumer.Fetch(count, append(options, jetstream.FetchMaxWait(wait))...)
	if err != nil {
		panic(err)
	}
	var messages []jetstream.Msg
	for message := range batch.Messages() {
		messages = append(messages, message)
	}
	return messages
}

func subjectsOf(messages []jetstream.Msg) (subjects []string) {
	for _, message := range messages {
		subjects = append(subjects, message.Subject())
	}
	return subjects
}

func (p *program) remove(streams ...string) {
	for _, name := range streams {
		p.noError("delete stream "+name, p.js.DeleteStream(p.ctx, name))
	}
}

// copies mirrors a stream, takes a part of it as a source, and promotes the mirror.
func (p *program) copies() {
	again, _ := p.nc.SubscribeSync("again.>")
	p.fresh(jetstream.StreamConfig{Name: "FROM", Subjects: []string{"from.*"}, FirstSeq: 100, RePublish: &jetstream.RePublish{Source: "from.>", Destination: "again.>"}})
	p.store("from.a", "from.b", "from.a")
	seen, err := again.NextMsg(patience)
	p.that("it is republished, from the first sequence on", err == nil && seen.Header.Get("Nats-Sequence") == "100", seen, err)

	mirror := p.fresh(jetstream.StreamConfig{Name: "MIRROR", Mirror: &jetstream.StreamSource{Name: "FROM", OptStartSeq: 101}})
	p.equal("a mirror from a sequence on", subjectsOf(take(p.consumerOf(mirror, jetstream.ConsumerConfig{}), 2, patience)), []string{"from.b", "from.a"})
	renamed := []jetstream.SubjectTransformConfig{{Source: "from.a", Destination: "to.a"}}
	sourced := p.fresh(jetstream.StreamConfig{Name: "SOURCED", Sources: []*jetstream.StreamSource{{Name: "FROM", SubjectTransforms: renamed}}})
	p.equal("a source under other subjects", subjectsOf(take(p.consumerOf(sourced, jetstream.ConsumerConfig{}), 2, patience)), []string{"to.a", "to.a"})

	p.remove("SOURCED", "FROM")
	promoted := mirror.CachedInfo().Config
	promoted.Mirror, promoted.Subjects = nil, []string{"from.*"}
	_, err = p.js.UpdateStream(p.ctx, promoted)
	p.noError("promote the mirror", err)
	ack, err := p.js.Publish(p.ctx, "from.c", nil)
	p.that("it goes on behind its origin", err == nil && ack.Stream == "MIRROR" && ack.Sequence == 103, ack, err)
	p.remove("MIRROR")
}

// priorities lets the three policies decide between pulls.
func (p *program) priorities() {
	stream := p.fresh(jetstream.StreamConfig{Name: "RANKS", Subjects: []string{"ranks"}})
	group := jetstream.FetchPriorityGroup("g")
	with := func(name string, policy jetstream.PriorityPolicy) jetstream.Consumer {
		return p.consumerOf(stream, jetstream.ConsumerConfig{Durable: name, PriorityPolicy: policy, PriorityGroups: []string{"g"}})
	}

	ranked := with("ranked", jetstream.PriorityPolicyPrioritized)
	low, _ := ranked.Fetch(1, group, jetstream.FetchPrioritized(5), jetstream.FetchMaxWait(patience))
	high, _ := ranked.Fetch(1, group, jetstream.FetchPrioritized(1), jetstream.FetchMaxWait(patience))
	info, err := ranked.Info(p.ctx)
	// nats-server may answer the request for the info before it has queued the pulls.
	for end := time.Now().Add(patience); err == nil && info.NumWaiting < 2 && time.Now().Before(end); {
		info, err = ranked.Info(p.ctx)
	}
	p.that("both pulls wait", err == nil && info.NumWaiting == 2, info, err)
	p.store("ranks", "ranks")
	first, _ := (<-high.Messages()).Metadata()
	second, _ := (<-low.Messages()).Metadata()
	p.equal("the higher priority is served first", []uint64{first.Sequence.Stream, second.Sequence.Stream}, []uint64{1, 2})

	overflow := with("overflow", jetstream.PriorityPolicyOverflow)
	p.equal("nothing below the minimum", len(take(overflow, 1, moment, group, jetstream.FetchMinPending(5))), 0)
	p.equal("a message above it", len(take(overflow, 1, patience, group, jetstream.FetchMinPending(1))), 1)

	pinned := with("pinned", jetstream.PriorityPolicyPinned)
	other, _ := stream.Consumer(p.ctx, "pinned")
	p.equal("the first client is pinned", len(take(pinned, 1, patience, group)), 1)
	p.equal("another one gets nothing", len(take(other, 1, moment, group)), 0)
	p.noError("unpin", stream.UnpinConsumer(p.ctx, "pinned", "g"))
	p.equal("now it does", len(take(other, 1, patience, group)), 1)
	p.remove("RANKS")
}

func (p *program) pauseAndReset() {
	stream := p.fresh(jetstream.StreamConfig{Name: "HALT", Subjects: []string{"halt.*"}})
	consumer := p.consumerOf(stream, jetstream.ConsumerConfig{Durable: "c", FilterSubjects: []string{"halt.a", "halt.c"}})
	p.store("halt.a", "halt.b", "halt.c")
	_, err := stream.PauseConsumer(p.ctx, "c", time.Now().Add(time.Hour))
	p.noError("pause", err)
	p.equal("nothing comes", len(take(consumer, 1, moment)), 0)
	_, err = stream.ResumeConsumer(p.ctx, "c")
	p.noError("resume", err)
	p.equal("both subjects come", subjectsOf(take(consumer, 2, patience)), []string{"halt.a", "halt.c"})
	_, err = stream.ResetConsumerToSequence(p.ctx, "c", 2)
	p.noError("reset", err)
	p.equal("it begins anew there", subjectsOf(take(consumer, 1, patience)), []string{"halt.c"})
	p.remove("HALT")
}

// extensions uses what only Tidemark does, through a consumer's metadata.
func (p *program) extensions() {
	stream := p.fresh(jetstream.StreamConfig{Name: "DESK", Subjects: []string{"desk.*"}})
	dead := p.fresh(jetstream.StreamConfig{Name: "GIVEN_UP"})
	consumer := p.consumerOf(stream, jetstream.ConsumerConfig{Durable: "c", Metadata: map[string]string{"tidemark.order": "subject", "tidemark.dead-letters": "GIVEN_UP"}})
	p.store("desk.a", "desk.a", "desk.b")
	messages := take(consumer, 2, patience)
	p.equal("one message of each subject", subjectsOf(messages), []string{"desk.a", "desk.b"})
	p.noError("give the first up", messages[0].TermWithReason("broken"))
	p.equal("the next of its subject follows", subjectsOf(take(consumer, 1, patience)), []string{"desk.a"})
	letter := take(p.consumerOf(dead, jetstream.ConsumerConfig{}), 1, patience)[0]
	p.equal("the dead letter says why", letter.Headers().Get("Dead-Letter-Reason"), "terminated: broken")
	p.remove("DESK", "GIVEN_UP")
}
