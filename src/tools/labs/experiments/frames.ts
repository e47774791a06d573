import { answer, claim, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { dump, fieldOf, request, splice } from '../wire/frame.ts'
import { PREDICT_REACTION, REACTIONS, sendBytes, sent } from '../wire/send.ts'

const HEADER = /^(size|header)/
const HEADER_TAGS = /^header \(tag count/

export const frames: Lab = {
  name: 'frames',
  title: 'Frames and headers',
  summary:
    'A frame is a size that excludes itself, a header and a body. Flexible versions use request header v2 and response header v1, which add a tag count. The exception is the ApiVersions response. A broker closes the connection if it cannot parse a request.',
  introduction: [
    'TCP carries a stream of bytes, so Kafka starts each request and response with a four-byte size. A header and a body follow. Fixed-size integers are big-endian. Field names are never sent: the API key and version in the request header select the layout.',
  ],
  settings: [
    {
      name: 'client.id',
      description: 'The name in the request header',
      values: ['lab', 'my-client'],
    },
  ],
  topics: [],
  links: [DOCS.protocol],
  steps: (stage, settings) => {
    const metadata = (version: number) =>
      request('Metadata', version, { topics: [] }, settings['client.id'])
    return [
      {
        narration:
          'We send Metadata (API key 3) in version 1. It uses request header v1 and response header v0.',
        prediction: yesOrNo('Does the size count its own four bytes?'),
        run: async () => {
          const delivery = await sendBytes(stage, metadata(1))
          const { request, response } = delivery
          return [
            dump(`Request, ${request.bytes.length} bytes`, request),
            dump(`Start of the response, ${response?.bytes.length} bytes`, response, HEADER),
            sent(delivery, 'Change correlationId, and find it in the response.'),
            answer(fieldOf(response, /^size/)?.value === response?.bytes.length),
            claim(
              'The response repeats the correlation id. It has no API key or version, so the client must remember them.',
              fieldOf(response, /correlationId/)?.hex === fieldOf(request, /correlationId/)?.hex,
            ),
          ]
        },
      },
      {
        narration: 'We send it again, with a size that includes its own four bytes.',
        prediction: PREDICT_REACTION,
        run: async () => {
          const frame = metadata(1)
          frame.writeInt32BE(frame.length)
          const delivery = await sendBytes(stage, frame)
          return [
            dump('Request', delivery.request, /^size/),
            sent(delivery, 'Correct the size. Then write it in little-endian order.'),
            answer(REACTIONS[delivery.outcome]),
            claim(
              'The client receives nothing, so it appears to hang.',
              delivery.outcome === 'waiting',
            ),
          ]
        },
      },
      {
        narration:
          'From version 9, Metadata is flexible: short strings in its body have a one-byte (compact) length, and it uses request header v2 and response header v1. The header version itself is never sent.',
        prediction: yesOrNo('Does the client id in the header get a compact length too?'),
        run: async () => {
          const delivery = await sendBytes(stage, metadata(9))
          const { request, response } = delivery
          return [
            dump('Request header v2', request, HEADER),
            dump('Response header v1', response, HEADER),
            sent(
              delivery,
              'Give clientId a compact length: one byte, the length plus one. Then correct the size.',
            ),
            answer(!fieldOf(request, /clientId/)?.hex.startsWith('00')),
            claim(
              'Both headers now end with a tag count.',
              [request, response].every((each) => fieldOf(each, HEADER_TAGS)?.hex === '00'),
            ),
            text(
              'The client id always has a two-byte length, so that an old broker can read the header of a newer ApiVersions request.',
            ),
          ]
        },
      },
      {
        narration: 'We send version 9 with request header v1, which has no tag count.',
        prediction: PREDICT_REACTION,
        run: async () => {
          const delivery = await sendBytes(stage, splice(metadata(9), HEADER_TAGS, 1, []))
          return [
            sent(delivery, 'Append 00 to the bytes of clientId, and correct the size.'),
            answer(REACTIONS[delivery.outcome]),
            claim(
              'The client gets no error code, only a closed connection.',
              delivery.outcome === 'closed',
            ),
          ]
        },
      },
    ]
  },
}
