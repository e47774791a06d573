import { shellQuote } from '../../../../util/shell-quote.ts'
import type { DisplayBytes } from '../../../record-io/display/display-bytes.ts'

/** The record that a snippet reproduces. */
export interface SnippetRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly key: DisplayBytes
  readonly value: DisplayBytes
  readonly headers: readonly { readonly name: string; readonly value: DisplayBytes }[]
}

export const SNIPPETS = {
  'kcat, send': kcatSend,
  'kcat, read': ({ topic, partition, offset }: SnippetRecord, servers: string) =>
    `kcat -C -b ${shellQuote(servers)} -t ${shellQuote(topic)} -p ${partition} -o ${offset} -c 1 -J`,
  kafkajs,
  Python: python,
  Java: java,
} as const
export type SnippetName = keyof typeof SNIPPETS

/** A delimiter that is unlikely to occur in a record, so that kcat does not split at newlines. */
const DELIMITER = `-D '\\x01\\x02\\x01'`

function kcatSend(record: SnippetRecord, servers: string): string {
  const { topic, key, value, headers } = record
  const added = headers.map(({ name, value: of }) => `-H ${shellHeader(name, of)}`)
  const kcat = [
    'kcat -P',
    `-b ${shellQuote(servers)}`,
    `-t ${shellQuote(topic)}`,
    ...added,
    DELIMITER,
  ].join(' ')
  const note = headers.some(({ value: of }) => isShortened(of)) ? SHORTENED : ''
  // kcat ignores empty input, so send at least a key delimiter.
  if (value.length === 0 || key.kind === 'bytes') {
    const end = key.kind === 'bytes' ? `'\\x01\\x03\\x01'` : `'\\x01'`
    const sent = [printed(key), `printf ${end}`, ...(value.length === 0 ? [] : [printed(value)])]
    const isNull = value.kind === 'none' ? ' -Z' : ''
    return `${note}{ ${sent.join('; ')}; } | ${kcat} -K ${end}${isNull}`
  }
  return `${note}${printed(value)} | ${kcat}${key.kind === 'none' ? '' : ` -k ${shellQuote(key.text)}`}`
}

/** Program arguments cannot contain NUL bytes, and command substitution strips trailing newlines. */
const isShortened = ({ kind, text }: DisplayBytes): boolean =>
  kind === 'bytes' && /\0|\n$/.test(atob(text))
const SHORTENED =
  '# kcat cannot send these headers exactly: NUL bytes and trailing newlines are dropped.\n'

const printed = ({ kind, text }: DisplayBytes): string =>
  kind === 'bytes' ? `base64 -d <<< '${text}'` : `printf '%s' ${shellQuote(text)}`

const shellHeader = (name: string, { kind, text }: DisplayBytes): string => {
  if (kind === 'none') return shellQuote(name)
  return kind === 'bytes'
    ? `${shellQuote(`${name}=`)}"$(base64 -d <<< '${text}')"`
    : shellQuote(`${name}=${text}`)
}

function kafkajs({ topic, key, value, headers }: SnippetRecord, servers: string): string {
  const bytes = ({ kind, text }: DisplayBytes) => {
    if (kind === 'none') return 'null'
    return kind === 'bytes' ? `Buffer.from(${quoted(text)}, 'base64')` : quoted(text)
  }
  const pairs = headers.map((each) => `${quoted(each.name)}: ${bytes(each.value)}`)
  return `import { Kafka } from 'kafkajs'

const producer = new Kafka({ brokers: ${JSON.stringify(servers.split(','))} }).producer()
await producer.connect()
await producer.send({
  topic: ${quoted(topic)},
  messages: [
    {
      key: ${bytes(key)},
      value: ${bytes(value)},${pairs.length === 0 ? '' : `\n      headers: { ${pairs.join(', ')} },`}
    },
  ],
})
await producer.disconnect()
`
}

function python({ topic, key, value, headers }: SnippetRecord, servers: string): string {
  const bytes = ({ kind, text }: DisplayBytes) => {
    if (kind === 'none') return 'None'
    return kind === 'bytes' ? `b64decode(${quoted(text)})` : quoted(text)
  }
  const pairs = headers.map((each) => `(${quoted(each.name)}, ${bytes(each.value)})`)
  const all = [key, value, ...headers.map((each) => each.value)]
  const isBinary = all.some(({ kind }) => kind === 'bytes')
  return `${isBinary ? 'from base64 import b64decode\n\n' : ''}from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": ${quoted(servers)}})
producer.produce(
    ${quoted(topic)},
    key=${bytes(key)},
    value=${bytes(value)},${pairs.length === 0 ? '' : `\n    headers=[${pairs.join(', ')}],`}
)
producer.flush()
`
}

function java({ topic, key, value, headers }: SnippetRecord, servers: string): string {
  const bytes = ({ kind, text }: DisplayBytes) => {
    if (kind === 'none') return 'null'
    return kind === 'bytes'
      ? `Base64.getDecoder().decode(${quoted(text)})`
      : `${quoted(text)}.getBytes(UTF_8)`
  }
  const added = headers.map((each) => {
    return `\n    record.headers().add(${quoted(each.name)}, ${bytes(each.value)});`
  })
  return `import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

class Send {
  public static void main(String[] args) {
    Map<String, Object> config = Map.of("bootstrap.servers", ${quoted(servers)});
    byte[] key = ${bytes(key)};
    byte[] value = ${bytes(value)};
    var record = new ProducerRecord<>(${quoted(topic)}, key, value);${added.join('')}
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(config, bytes, bytes)) {
      producer.send(record);
    }
  }
}
`
}

/** Quotes a string so that it is valid in JavaScript, Python and Java. */
const quoted = (text: string): string =>
  JSON.stringify(text).replace(/[\u007f-\u009f\u2028\u2029]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
