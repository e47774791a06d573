import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'prices'
/** The number 1250, as Java's IntegerSerializer, LongSerializer and StringSerializer write it. */
const SERIALIZED: Readonly<Record<string, Buffer>> = {
  int: Buffer.from('000004e2', 'hex'),
  long: Buffer.from('00000000000004e2', 'hex'),
  string: Buffer.from('1250'),
}

/** Models Java's IntegerDeserializer. */
const deserialize = (bytes: Buffer): number | string =>
  bytes.length === 4 ? bytes.readInt32BE() : 'SerializationException'

export const serialization: Lab = {
  name: 'serialization',
  title: 'Brokers store only bytes',
  summary:
    'A broker does not know the type of a key or value. If a producer changes its format, consumers fail or silently read wrong values. Producers and consumers must agree on the format, often through a schema registry.',
  introduction: [
    "A producer converts each key and value to bytes with a serializer. A consumer converts them back with a deserializer. This lab models the Java client's standard ones.",
  ],
  settings: [
    {
      name: 'type',
      description: "The type of the new producer's values",
      values: ['string', 'long', 'int'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.format, DOCS.producerConfigs],
  steps: (stage, settings) => {
    const type = settings.type!
    return [
      {
        narration: `A shop writes the price 1250 as an int, in 4 bytes. Then a new version of the shop writes the same price with the type ${type}.`,
        prediction: yesOrNo('Does the broker accept both records?'),
        run: async () => {
          await stage.createTopic(TOPIC)
          await stage.send('shop-v1', TOPIC, [SERIALIZED.int!])
          const { offset } = await stage.send('shop-v2', TOPIC, [SERIALIZED[type]!])
          return [answer(offset === 1), claim('The broker stores both values.', offset === 1)]
        },
      },
      {
        narration: 'The consumer till reads both records, and expects each value to be an int.',
        prediction: {
          question: 'What does it get for the second record?',
          choices: ['1250', 'Another number', 'An error'],
        },
        run: async () => {
          const stored = (await stage.read('till', TOPIC)).map(({ valueBytes }) => valueBytes!)
          const result = deserialize(stored[1]!)
          const failure = typeof result === 'number' ? 'Another number' : 'An error'
          return [
            table(
              ['OFFSET', 'BYTES IN HEX', 'AS AN INT'],
              stored.map((bytes, offset) => [offset, bytes.toString('hex'), deserialize(bytes)]),
            ),
            answer(result === 1250 ? result : failure),
            claim(
              'The bytes arrive unchanged, without a type.',
              stored[1]!.equals(SERIALIZED[type]!),
            ),
            text(
              'Any 4 bytes are a valid int, even 4 characters of text. Any other length is an error, and the Java consumer fails at that record until the application seeks past it.',
            ),
          ]
        },
      },
    ]
  },
}
