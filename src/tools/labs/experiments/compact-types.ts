import { answer, claim, text } from '../finding.ts'
import type { Lab } from '../lab.ts'
import { DOCS } from '../links.ts'
import { dump, fieldOf, request, splice } from '../wire/frame.ts'
import { PREDICT_REACTION, REACTIONS, sendBytes, sent } from '../wire/send.ts'

const TOPIC = 'orders'
const NAME = /^topics\[0]\.name/
const TOPICS = /^topics($|\[\d+]\.name)/

const metadata = (version: number, fields = {}) =>
  request('Metadata', version, {
    topics: [{ name: TOPIC }],
    allowAutoTopicCreation: false,
    ...fields,
  })

export const compactTypes: Lab = {
  name: 'compact-types',
  title: 'Compact types and tagged fields',
  summary:
    'A compact length is an unsigned varint of the length plus one, and 0 means null. Each structure of a flexible version ends with its tagged fields: a count, and then the tag, size and data of each. A reader skips unknown tags.',
  introduction: [
    'Older versions give a string a two-byte length and an array a four-byte length, with -1 for null. Flexible versions (KIP-482) use unsigned varints: seven bits per byte, lowest bits first, with the top bit set if another byte follows.',
  ],
  settings: [{ name: 'tag', description: 'The number of the unknown tag', values: ['300', '5'] }],
  topics: [TOPIC],
  links: [DOCS.protocol],
  steps: (stage, { tag }) => [
    {
      narration:
        'We request the metadata of the topic orders in version 8, and in the flexible version 9.',
      prediction: {
        question: 'Which byte precedes the six letters of orders in version 9?',
        choices: ['06', '07', '0c'],
      },
      run: async () => {
        await stage.createTopic(TOPIC)
        const plain = await sendBytes(stage, metadata(8))
        const compact = await sendBytes(stage, metadata(9))
        return [
          dump('Request, version 8', plain.request, /^topics/),
          dump('Request, version 9', compact.request, /^topics/),
          sent(compact, 'Under Fields, send another name. Then find its length under Bytes.'),
          answer(`${fieldOf(compact.response, NAME)?.hex.slice(0, 2)}`),
          claim(
            'The broker reads the same name from both. A compact length is the length plus one.',
            [plain, compact].every(({ response }) => fieldOf(response, NAME)?.value === TOPIC),
          ),
        ]
      },
    },
    {
      narration:
        'In Metadata, a null array requests all topics, and an empty array requests none. We send the array lengths 01 and 00.',
      prediction: { question: 'Which returns the topic orders?', choices: ['00', '01'] },
      run: async () => {
        const empty = await sendBytes(stage, metadata(9, { topics: [] }))
        const all = await sendBytes(stage, metadata(9, { topics: null }))
        const listing = [empty, all].filter(({ response }) => fieldOf(response, NAME))
        return [
          dump('Response to 01', empty.response, TOPICS),
          dump('Response to 00', all.response, TOPICS),
          sent(all, 'Change topics to 01, and then to 02.'),
          answer(listing.map((each) => fieldOf(each.request, TOPICS)?.hex).join()),
          claim(
            '00 is null and 01 is empty. Adding one leaves 0 free for null.',
            listing[0] === all,
          ),
        ]
      },
    },
    {
      narration:
        'We request orders again, but do not add one to the lengths of the array and the name.',
      prediction: PREDICT_REACTION,
      run: async () => {
        const delivery = await sendBytes(stage, splice(metadata(9), TOPICS, 2, [1, TOPIC.length]))
        return [
          dump('The body, as the broker reads it', delivery.request, /^(topics|allow|include)/),
          sent(delivery, 'Change 01 06 to 02 07.'),
          answer(REACTIONS[delivery.outcome]),
          claim(
            'After one wrong length, the broker misreads the rest of the request.',
            delivery.outcome === 'closed',
          ),
        ]
      },
    },
    {
      narration: `Each structure ends with optional tagged fields, which protocol guides write as TAG_BUFFER or _tagged_fields. Usually this is one byte, 00: a count, without plus one. We add a field with tag ${tag}, which Kafka does not define.`,
      prediction: PREDICT_REACTION,
      run: async () => {
        const delivery = await sendBytes(
          stage,
          metadata(9, { unknownTags: [{ tag: Number(tag), data: 'hi' }] }),
        )
        return [
          dump('Tagged fields of the request', delivery.request, /tag/),
          sent(delivery, 'Change the tag size to 03.'),
          answer(REACTIONS[delivery.outcome]),
          claim(
            'The broker skips the unknown field, and describes the topic.',
            fieldOf(delivery.response, NAME)?.value === TOPIC,
          ),
          text(
            'The size makes this possible, so a tagged field can be added without a new version.',
          ),
        ]
      },
    },
  ],
}
