// What a web application does. Posts its findings, pairs of a name and whether it held, to the page's own server.
import { wsconnect } from "@nats-io/nats-core";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";

const options = { servers: new URLSearchParams(location.search).get("server"), reconnect: false };

async function* findings() {
  const refusal = await wsconnect(options).catch(String);
  yield ["no way in without the cookie", /authorization/i.test(refusal)];

  document.cookie = "token=secret";
  const connection = await wsconnect(options);
  connection.subscribe("echo", { callback: (_, message) => message.respond(message.data) });
  for (const size of [0, 100, 70_000, 900_000]) {
    const text = "tide".repeat(size / 4);
    yield [`echo of ${size} bytes`, (await connection.request("echo", text, { timeout: 10_000 })).string() === text];
  }

  await (await jetstreamManager(connection)).streams.add({ name: "PAGE", subjects: ["page"] });
  const streams = jetstream(connection);
  const sent = Array.from({ length: 500 }, (_, i) => String(i));
  await Promise.all(sent.map((text) => streams.publish("page", text)));
  const read = [];
  const consumer = await streams.consumers.get("PAGE");
  for await (const message of await consumer.fetch({ max_messages: sent.length })) read.push(message.string());
  yield ["a stream is read in order", read.join() === sent.join()];

  const bucket = await new Kvm(connection).create("page");
  await bucket.put("key", "value");
  yield ["a bucket keeps a value", (await bucket.get("key")).string() === "value"];

  await connection.drain();
  yield ["the connection ends without an error", !(await connection.closed())];
}

const found = [];
try {
  for await (const finding of findings()) found.push(finding);
} catch (failure) {
  found.push([String(failure), false]);
}
await fetch("/", { method: "POST", body: JSON.stringify(found) });
