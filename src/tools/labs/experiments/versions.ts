import { ApiKey } from '../../../protocol/api-keys.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { decodeResponseFrame } from '../../../protocol/codec/headers.ts'
import { ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { dump, fieldOf, request, splice } from '../wire/frame.ts'
import { type Delivery, PREDICT_REACTION, REACTIONS, sendBytes, sent } from '../wire/send.ts'

const apiVersions = (version: number) =>
  request('ApiVersions', version, { clientSoftwareName: 'lab', clientSoftwareVersion: '1' })
const metadata = (version: number) => request('Metadata', version, { topics: [] })
const asVersion99 = (frame: Buffer) => splice(frame, /requestApiVersion/, 2, [0, 99])

/** Returns the highest version of an API that an ApiVersions response lists. */
function maxVersion({ response }: Delivery, key: number): number {
  const { body } = decodeResponseFrame(
    ApiVersionsResponse,
    response!.version!,
    response!.bytes.subarray(SIZE_BYTES),
  )
  return body.apiKeys.find(({ apiKey }) => apiKey === key)!.maxVersion
}

export const versions: Lab = {
  name: 'versions',
  title: 'Version negotiation',
  summary:
    'A client sends ApiVersions on each connection, and then uses the highest version of each API that both sides support. The ApiVersions response always has header v0. With UNSUPPORTED_VERSION, its body is version 0 too.',
  introduction: [
    'Each API has its own versions. ApiVersions (API key 18) lists the ranges that a broker supports. But it has versions too, and the client must choose one before it knows anything about the broker.',
  ],
  settings: [
    {
      name: 'client.max',
      description: "The client's highest version of Metadata",
      values: ['8', '99'],
    },
  ],
  topics: [],
  shownApi: 'ApiVersions',
  links: [DOCS.protocol],
  steps: (stage, settings) => {
    let listing: Delivery
    return [
      {
        narration: 'A client that is newer than the broker sends ApiVersions in version 99.',
        prediction: PREDICT_REACTION,
        run: async () => {
          listing = await sendBytes(stage, asVersion99(apiVersions(4)))
          return [
            dump('Response', listing.response),
            sent(listing, 'Change requestApiVersion to 00 04.'),
            answer(REACTIONS[listing.outcome]),
            claim(
              'The error is 35, UNSUPPORTED_VERSION. The body is version 0, with a four-byte array length, and lists only the range of ApiVersions.',
              `${listing.errors}` === 'UNSUPPORTED_VERSION' &&
                fieldOf(listing.response, /^apiKeys/)?.hex === '00 00 00 01',
            ),
          ]
        },
      },
      {
        narration: 'The client retries with the highest version in that range, which is flexible.',
        prediction: yesOrNo(
          'Does the response header have a tag count, like other flexible responses?',
        ),
        run: async () => {
          listing = await sendBytes(stage, apiVersions(maxVersion(listing, ApiKey.ApiVersions)))
          const { response } = listing
          return [
            dump('Start of the response', response, /^(size|header|errorCode|apiKeys($|\[0]))/),
            sent(listing, 'Under Fields, send version 2. Compare the bytes of apiKeys.'),
            // With a tag count, byte 10 would belong to the error code instead of the array length.
            answer(response?.bytes[10] === 0),
            claim(
              'The error code is again at byte 8, and is now 0.',
              response?.bytes.readInt16BE(8) === 0 && fieldOf(response, /^errorCode/)?.offset === 8,
            ),
            text(
              'ApiVersions always uses response header v0. The client can therefore read the error code before it knows the version of the body.',
            ),
          ]
        },
      },
      {
        narration: `The client supports Metadata up to version ${settings['client.max']}. It sends the highest common version.`,
        run: async () => {
          const limits = [Number(settings['client.max']), maxVersion(listing, ApiKey.Metadata)]
          const delivery = await sendBytes(stage, metadata(Math.min(...limits)))
          return [
            table(['CLIENT MAX', 'BROKER MAX', 'SENT'], [[...limits, delivery.request.version]]),
            sent(
              delivery,
              'Under Fields, send older versions, and see fields disappear from the response.',
            ),
            claim(
              'The broker accepts the version in the request header.',
              delivery.outcome === 'responded',
            ),
          ]
        },
      },
      {
        narration: 'Another client skips the negotiation, and sends Metadata in version 99.',
        prediction: PREDICT_REACTION,
        run: async () => {
          const delivery = await sendBytes(stage, asVersion99(metadata(12)))
          return [
            sent(
              delivery,
              'Change requestApiVersion to 00 0c. The broker does not require ApiVersions first.',
            ),
            answer(REACTIONS[delivery.outcome]),
            claim(
              'Unlike ApiVersions, Metadata has no fallback to version 0.',
              delivery.outcome === 'closed',
            ),
          ]
        },
      },
    ]
  },
}
