// Builds, annotates and alters frames. Here, a frame includes its size prefix.
import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import {
  explainBytes,
  explainRequest,
  explainResponse,
  type Part,
} from '../../capture/explain/explain.ts'
import { frameOf } from '../../capture/request-input.ts'
import type { Dump, Finding } from '../finding.ts'

export interface Annotated {
  readonly bytes: Buffer
  readonly parts: readonly Part[]
}

export function withSize(content: Buffer): Buffer {
  const frame = Buffer.concat([Buffer.alloc(SIZE_BYTES), content])
  frame.writeInt32BE(content.length)
  return frame
}

/** Encodes a request. @param body in the JSON format of the request editor */
export const request = (
  api: string,
  version: number,
  body: Record<string, unknown>,
  clientId = 'lab',
): Buffer => withSize(frameOf({ api, version, body, clientId }))

/** Annotates a request or, given the request, its response. */
export function annotate(bytes: Buffer, responseTo?: Buffer) {
  const sent = explainRequest((responseTo ?? bytes).subarray(SIZE_BYTES))
  const content = bytes.subarray(SIZE_BYTES)
  const explanation =
    responseTo && sent.api ? explainResponse(content, sent.api, sent.version!) : sent
  const size = explainBytes(bytes.subarray(0, SIZE_BYTES), (run) =>
    run.int32('size', (size) =>
      size === content.length ? 'bytes that follow' : `but ${content.length} bytes follow`,
    ),
  )
  const rest = bytes.length < SIZE_BYTES ? [] : explanation.parts
  return { ...explanation, bytes, parts: [...size, ...rest.map((part) => shift(part, SIZE_BYTES))] }
}

function shift(part: Part, by: number): Part {
  const { offset, inside } = part
  const moved = inside?.offset !== undefined && {
    inside: { ...inside, offset: inside.offset + by },
  }
  return { ...part, offset: offset + by, ...moved }
}

const flatten = (parts: readonly Part[]): readonly Part[] =>
  parts.flatMap((part) => {
    const { offset, parts: inner = [] } = part.inside ?? {}
    return offset === undefined ? part : flatten(inner.map((each) => shift(each, offset)))
  })

/** Returns the fields whose names match, such as `size` or `header (tag count)`. */
export const fieldsOf = ({ bytes, parts }: Annotated, names = /^/): Dump['fields'] =>
  flatten(parts)
    .map(({ path, type, offset, length, value, note }) => ({
      offset,
      hex: bytes.toString('hex', offset, offset + length).replace(/..(?=.)/g, '$& '),
      name: `${path.replace('batches[0].', '')} ${type.includes('tag') ? `(${type})` : ''}`.trim(),
      value: type === 'bytes' ? (note ?? value) : value,
    }))
    .filter(({ name }) => names.test(name))

/** Returns the first field whose name matches; undefined without a frame. */
export const fieldOf = (frame: Annotated | undefined, name: RegExp) =>
  frame && fieldsOf(frame, name)[0]

export const dump = (title: string, frame: Annotated | undefined, names?: RegExp): Finding => ({
  dump: { title, fields: frame ? fieldsOf(frame, names) : [] },
})

/** Replaces `length` bytes at the start of a request's field, and corrects the size prefix. */
export function splice(
  frame: Buffer,
  field: RegExp,
  length: number,
  bytes: readonly number[],
): Buffer {
  const { offset } = fieldOf(annotate(frame), field)!
  const pieces = [
    frame.subarray(SIZE_BYTES, offset),
    Buffer.from(bytes),
    frame.subarray(offset + length),
  ]
  return withSize(Buffer.concat(pieces))
}
