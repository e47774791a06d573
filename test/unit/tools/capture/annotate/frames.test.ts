import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import {
  encodeRequestFrame,
  encodeResponseFrame,
} from '../../../../../src/protocol/codec/headers.ts'
import { type AnyMessage, encodeToBuffer } from '../../../../../src/protocol/codec/index.ts'
import type { Annotation } from '../../../../../src/tools/capture/annotate/annotation.ts'
import { contextOf } from '../../../../../src/tools/capture/annotate/context.ts'
import { expandAnnotations } from '../../../../../src/tools/capture/annotate/expand.ts'
import {
  annotateRequest,
  annotateResponse,
} from '../../../../../src/tools/capture/annotate/frame.ts'
import { randomMessage } from '../../../../support/protocol/random-message.ts'
import { findGap, reassemble } from './reassemble.ts'

const ROUNDS = 2
const header = { correlationId: 7, clientId: 'me' }

/** Yields every version of every API, including the legacy versions of Kafka 3.9. */
function* everyVersion(): Generator<{ api: Api; version: number }> {
  for (const api of apis.values()) {
    for (const { min, max } of [api.request.legacy, api.request.versions]) {
      for (let version = min; version <= max; version++) yield { api, version }
    }
  }
}

/** Returns a problem with the annotations of a frame, if there is one. */
function check(
  message: AnyMessage,
  version: number,
  frame: Buffer,
  annotations: readonly Annotation[],
): string | undefined {
  const gap = findGap(
    expandAnnotations(annotations, contextOf({ maxAnnotations: 100_000 })),
    frame.length,
  )
  if (gap !== undefined) return gap
  const body = annotations.filter(({ path }) => !/^header\b/.test(path))
  const encoded = encodeToBuffer(message, version, reassemble(body))
  return frame.subarray(body[0]?.offset ?? frame.length).equals(encoded)
    ? undefined
    : 'the annotated values encode to a different message'
}

t.test('every byte of every request and response version is annotated', async (t) => {
  const problems: string[] = []
  let seed = 0
  for (const { api, version } of everyVersion()) {
    for (let round = 0; round < ROUNDS; round++) {
      const random = seededRandom(++seed)
      for (const message of [api.request, api.response]) {
        const body = randomMessage(message, version, random)
        const isRequest = message === api.request
        const frame = Buffer.concat(
          isRequest
            ? encodeRequestFrame(message, version, header, body)
            : encodeResponseFrame(message, version, header.correlationId, body),
        ).subarray(4)
        const { annotations } = isRequest
          ? annotateRequest(frame)
          : annotateResponse(frame, api, version)
        const reason = check(message, version, frame, annotations)
        if (reason !== undefined)
          problems.push(`${message.name} v${version}, seed ${seed}: ${reason}`)
      }
    }
  }
  t.ok(seed > 600)
  t.strictSame(problems, [])
})
