// Generates a seed's records for a running broker. Patterns and sets of keys cannot yield to the event loop.
import { deserialize, serialize } from '../../../env/process/heap.ts'
import { inlineExecutor, type Job } from '../../../env/threads/executor.ts'
import { openThreads } from '../../../env/threads/open-threads.ts'
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { once } from '../../../protocol/once.ts'
import type { RecordSource, SourceRecord } from '../../record-io/read/record-source.ts'
import { TEMPLATE_FIELDS } from '../../record-io/values/exact-records.ts'
import { type GeneratedTopic, generatedRecords } from './generated-records.ts'
import type { TopicSeed } from './seed.ts'

/** The bundled source of `console/schemas/generator-worker.ts`. Defined by the build. */
declare const SAMSA_GENERATOR_WORKER: string | undefined

/** Serialized chunks of records, which need no space on the heap. */
interface PackedChunks {
  readonly data: Buffer
  readonly lengths: readonly number[]
}

export const generateJob: Job<
  { readonly topic: GeneratedTopic; readonly rows: PackedChunks | undefined },
  PackedChunks & { readonly warnings: readonly string[] }
> = {
  name: 'generate-seed',
  run: async ({ topic, rows }) => {
    const { source, warnings } = await generatedRecords(topic, rows && unpack(rows))
    return { ...(await pack(source)), warnings }
  },
}

/** All brokers of a process share the threads, whose start takes much longer than a small seed. An idle one exits. */
const executor = once(() =>
  openThreads({
    source: 'tools/console/schemas/generator-worker.ts',
    bundle: typeof SAMSA_GENERATOR_WORKER === 'string' ? SAMSA_GENERATOR_WORKER : undefined,
  }),
)

export const generateInThread: typeof generatedRecords = async (topic, rows) => {
  // The playground has no threads, and cannot pack records.
  if (executor() === inlineExecutor) return generatedRecords(topic, rows)
  const input = {
    topic: { ...topic, seed: cloneable(topic.seed) },
    rows: rows && (await pack(rows)),
  }
  const { warnings, ...chunks } = await executor()
    .run(generateJob, input)
    .catch((error: Error) => {
      // An error loses its class between threads.
      throw new TypeError(error.message, { cause: error })
    })
  return { source: unpack(chunks), warnings }
}

/** Copies the caller's object as plain data. The job has the text of the template, and needs no configs. */
function cloneable({ configs: _, ...seed }: TopicSeed): TopicSeed {
  const isTemplate = (name: string): boolean => TEMPLATE_FIELDS.some((each) => each === name)
  return JSON.parse(JSON.stringify(seed, (name, value) => (isTemplate(name) && value ? '' : value)))
}

async function pack(source: RecordSource): Promise<PackedChunks> {
  const chunks: Buffer[] = []
  for await (const chunk of source()) chunks.push(serialize(chunk.map(({ cells, ...row }) => row)))
  return { data: Buffer.concat(chunks), lengths: chunks.map(({ length }) => length) }
}

function unpack({ data, lengths }: PackedChunks): RecordSource {
  return async function* (): AsyncGenerator<SourceRecord[]> {
    const budget = new WorkBudget(1)
    let start = 0
    for (const length of lengths) {
      yield deserialize(data.subarray(start, start + length))
      start += length
      await budget.spend()
    }
  }
}
