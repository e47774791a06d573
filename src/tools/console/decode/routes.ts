import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { finishesWithin } from '../../../env/time/time-limit.ts'
import { decodeBytes } from '../../capture/decode/decode.ts'
import { parseResponseTo } from '../../capture/decode/frames.ts'
import type { Section } from '../../capture/decode/section.ts'
import { bytesOfText } from '../../capture/decode/text-bytes.ts'
import { TextBytesError } from '../../capture/decode/text-bytes-error.ts'
import type { FrameView } from '../../capture/views.ts'
import { badRequest, tooLarge } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { object, text } from '../../http/schema.ts'
import type { ConsoleContext } from '../context.ts'

/** Maximum number of frames or batches decoded from pasted text. */
const MAX_SECTIONS = 50
/** The limit on the text, and on the bytes that the repeated lines of a dump expand to. */
const MAX_MIB = 4
const MAX_BYTES = MAX_MIB * 2 ** 20
const MAX_PARSE_MS = 1000

/** A pasted frame or record batch. */
export interface PastedSection extends Pick<Section, 'title' | 'notes'> {
  readonly kind: 'request' | 'response'
  readonly frame: FrameView
}

/** Routes that decode pasted bytes. */
export const decodeRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/bytes',
    body: object(
      { text: text('Hex, base64 or a dump') },
      { answers: text('API and version of a response, for example `Fetch:17`') },
    ),
    handle: ({ body }) => pasted(body.text, body.answers),
  }),
]

async function pasted(text: string, answers = ''): Promise<readonly PastedSection[]> {
  const requestVersion = answers === '' ? undefined : parseResponseTo(answers)
  if (answers !== '' && requestVersion === undefined)
    throw badRequest(`Unknown API or version "${answers}". Use the form Fetch:17.`)
  const sections: PastedSection[] = []
  for await (const section of decodeBytes(bytesIn(text), {
    ...(requestVersion && { requestVersion }),
  })) {
    sections.push(viewOf(section))
    if (sections.length === MAX_SECTIONS) break
    await yieldToEventLoop()
  }
  return sections
}

/** @throws HttpError 400, 413 */
function bytesIn(text: string): Buffer {
  let bytes: Buffer | undefined
  const parse = (): void => {
    bytes = bytesOfText(text)
  }
  try {
    if (text.length <= MAX_BYTES) finishesWithin(MAX_PARSE_MS, parse)
  } catch (error) {
    if (error instanceof TextBytesError) throw badRequest(error.message, error)
    throw error
  }
  if (bytes !== undefined && bytes.length <= MAX_BYTES) return bytes
  throw tooLarge(
    `The text exceeds the limit of ${MAX_MIB} MiB, or of ${MAX_PARSE_MS} ms to parse. Save it to a file, and use samsa decode`,
  )
}

function viewOf({ title, notes, frame, bytes, parts }: Section): PastedSection {
  const { kind = 'request', api = null, version = null, headerVersion = null } = frame ?? {}
  const explanation = { api, version, headerVersion, parts }
  return {
    title,
    notes,
    kind,
    frame: { bytes: bytes.toString('base64'), length: bytes.length, explanation },
  }
}
