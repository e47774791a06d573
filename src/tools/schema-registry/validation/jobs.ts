import { requireHeapForJson } from '../../../env/process/json-memory.ts'
import type { Job } from '../../../env/threads/executor.ts'
import { finishesWithin } from '../../../env/time/time-limit.ts'
import { isUtf8 } from '../../../env/values.ts'
import { parseJson } from '../../../util/json.ts'
import type { DataWork } from '../decoding/data-job.ts'
import { messagePath } from '../decoding/framing.ts'
import type { SchemaSource } from '../format.ts'
import type { SchemaType } from '../model.ts'
import { TextCache } from '../text-cache.ts'

export interface PayloadProblem {
  /** The position of the payload in the job's input. */
  readonly index: number
  readonly problem: string
  /** Whether the check ran out of time or memory. Later payloads are then unchecked. */
  readonly isAborted?: boolean
}

export interface PayloadWork extends DataWork {
  /** The time limit for all payloads, not counting the loading of the schema. */
  readonly timeoutMs: number
}

/** @throws Error if the payload does not match the schema */
type Check = (data: Buffer) => void
type Compile = (source: SchemaSource) => Check

/** Jackson's limit, which Confluent's Java clients use. */
const JSON_OPTIONS = { maxNumberLength: 1000 }

/** Each compiler is loaded on first use. */
const COMPILERS: Readonly<Record<SchemaType, () => Promise<Compile>>> = {
  AVRO: async () => {
    const { avro } = await import('../avro/index.ts')
    return (source) => avro.validator(source)
  },
  JSON: async () => {
    const { json } = await import('../json/index.ts')
    return (source) => {
      const validator = json.validator(source)
      return (data) => {
        if (!isUtf8(data)) throw new Error('the JSON text is not valid UTF-8')
        const text = data.toString()
        requireHeapForJson(text)
        validator.validate(parseJson(text, JSON_OPTIONS), text.length)
      }
    }
  },
  PROTOBUF: async () => {
    const { protobuf } = await import('../protobuf/index.ts')
    return (source) => {
      const validate = protobuf.validator(source)
      return (data) => {
        const [path, end] = messagePath(data)
        validate(path, data.subarray(end))
      }
    }
  },
}

/** Maximum total length of the schemas whose checks are cached. Compiling patterns can take longer than a batch. */
const MAX_CACHED_LENGTH = 2 * 1024 * 1024
/** Added to each schema's length, because a short pattern can compile to a large automaton. */
const CHECK_WEIGHT = 64 * 1024

let cache = new TextCache<Check>(MAX_CACHED_LENGTH)

/** Discards the cached checks, because an interrupted one may be in an inconsistent state. */
function clearCache(): void {
  cache = new TextCache(MAX_CACHED_LENGTH)
}

function checkFor(type: SchemaType, source: SchemaSource, compile: Compile): Check {
  const key = JSON.stringify([type, source])
  let check = cache.get(key)
  if (check === undefined) {
    check = compile(source)
    cache.set(key, check, CHECK_WEIGHT)
  }
  return check
}

/** Finds the payloads that do not match their schema. */
export const payloadJob: Job<PayloadWork, { readonly problems: readonly PayloadProblem[] }> = {
  name: 'schema-payloads',
  run: async ({ type, source, data, ends, timeoutMs }) => {
    const compile = await COMPILERS[type]()
    let check = checkFor(type, source, compile)
    const problems: PayloadProblem[] = []
    let index = 0
    finishesWithin(timeoutMs, (isRetry) => {
      if (isRetry) {
        clearCache()
        check = checkFor(type, source, compile)
        problems.length = 0
      }
      for (index = 0; index < ends.length; index++) {
        try {
          check(data.subarray(ends[index - 1] ?? 0, ends[index]))
        } catch (error) {
          problems.push({ index, problem: (error as Error).message })
        }
      }
    })
    if (index < ends.length) {
      clearCache()
      const hint =
        type === 'JSON' ? '; a pattern with nested repetition can take exponential time' : ''
      const problem = `validation timed out after ${timeoutMs} ms${hint}`
      problems.push({ index, problem, isAborted: true })
    }
    return { problems }
  },
}

export interface RecordNameWork {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** The indexes of a Protobuf message. */
  readonly path: readonly number[]
}

/** Finds the name that the record name strategies use. */
export const recordNameJob: Job<RecordNameWork, { readonly name: string | undefined }> = {
  name: 'schema-record-name',
  run: async (work) => ({ name: await recordName(work) }),
}

async function recordName({ type, source, path }: RecordNameWork): Promise<string | undefined> {
  if (type === 'AVRO') return (await import('../avro/index.ts')).avro.fullName(source)
  if (type === 'JSON') {
    const { title } = JSON.parse(source.schema)
    return typeof title === 'string' ? title : undefined
  }
  const { protobuf } = await import('../protobuf/index.ts')
  try {
    return protobuf.messageName(source, path)
  } catch {
    // The schema has no message with these indexes.
    return undefined
  }
}
