import { type Clock, pause } from '../../../env/time/clock.ts'
import { badRequest } from '../../http/http-error.ts'

/** Number of characters serialized before yielding to the event loop. */
const SLICE_LENGTH = 64 * 1024
const MAX_BYTES = 64 * 1024 * 1024

/**
 * Serializes a response as JSON. A generator yields a possibly long list of schemas, which is
 * serialized in slices so that other requests can run.
 *
 * @throws HttpError 400 if the response exceeds 64 MiB
 */
export async function serializeResponse(value: unknown, clock: Clock): Promise<string | Buffer> {
  if (!isGenerator(value)) {
    const text = JSON.stringify(value)
    if (text.length <= SLICE_LENGTH) return text
    await pause(clock, 0)
    return Buffer.from(text)
  }
  const slices: Buffer[] = []
  let bytes = 0
  let slice = ''
  let before = '['
  for (const each of value) {
    slice += before + JSON.stringify(each)
    before = ','
    if (slice.length < SLICE_LENGTH) continue
    bytes += slices[slices.push(Buffer.from(slice)) - 1]!.length
    slice = ''
    if (bytes > MAX_BYTES) {
      throw badRequest('the response would exceed 64 MiB: use offset and limit to paginate')
    }
    await pause(clock, 0)
  }
  slices.push(Buffer.from(`${slice}${before === '[' ? '[' : ''}]`))
  return slices.length === 1 ? slices[0]! : concatInSteps(slices, clock)
}

const isGenerator = (value: unknown): value is Generator<unknown> =>
  typeof (value as Partial<Generator> | null)?.next === 'function'

/** Concatenates in steps, because `Buffer.concat` can take tens of milliseconds at this size. */
async function concatInSteps(slices: readonly Buffer[], clock: Clock): Promise<Buffer> {
  const whole = Buffer.allocUnsafe(slices.reduce((sum, { length }) => sum + length, 0))
  let end = 0
  for (const slice of slices) {
    end += slice.copy(whole, end)
    await pause(clock, 0)
  }
  return whole
}
