import { apis } from '../../../protocol/apis.ts'
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import { decodeRequestHeader } from '../../../protocol/codec/headers.ts'
import { decode } from '../../../protocol/codec/index.ts'
import { toJsonValue } from '../../http/json.ts'
import type { Stage } from '../../labs/stage.ts'
import { annotate, request } from '../../labs/wire/frame.ts'
import { sendBytes } from '../../labs/wire/send.ts'
import type { EditorFrame, EditorInput, EditorOutput } from '../messages.ts'
import type { LabRun } from './lab-run.ts'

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
