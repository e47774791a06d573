import { apis } from '../../../protocol/apis.js'
import { SIZE_BYTES } from '../../../protocol/big-endian.js'
import { decodeRequestHeader } from '../../../protocol/codec/headers.js'
import { decode } from '../../../protocol/codec/index.js'
import { toJsonValue } from '../../http/json.js'
import type { Stage } from '../../labs/stage.js'
import { annotate, request } from '../../labs/wire/frame.js'
import { sendBytes } from '../../labs/wire/send.js'
import type { EditorFrame, EditorInput, EditorOutput } from '../messages.js'
import type { LabRun } from './lab-run.js'

const viewOf = ({ bytes, ...explanation }: ReturnType<typeof annotate>): EditorFrame => ({
  bytes: bytes.toString('base64'),
  length: bytes.length,
  explanation,
})

/** Returns undefined for a malformed request, whose annotation has the reason. */
function requestBodyOf(frame: Buffer): unknown {
  try {
    const { header, bodyOffset } = decodeRequestHeader(frame)
    return toJsonValue(
      decode(apis.get(header.requestApiKey)!.request, header.requestApiVersion, frame, bodyOffset)
        .value,
    )
  } catch {
    return undefined
  }
}

/** Annotates the request in the page's frame editor, and optionally sends it. */
export async function editFrame(
  stage: Stage,
  run: LabRun,
  input: EditorInput,
): Promise<EditorOutput> {
  const bytes =
    'hex' in input ? Buffer.from(input.hex, 'hex') : request(input.api, input.version, input.body)
  const draft = {
    request: viewOf(annotate(bytes)),
    body: requestBodyOf(bytes.subarray(SIZE_BYTES)),
  }
  if (!input.send) return draft
  const { request: _, response, ...sent } = await run.withClock(() => sendBytes(stage, bytes))
  return { ...draft, sent, response: response && viewOf(response) }
}
