import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { startBroker, startCluster } from '../../src/index.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { RawConnection } from '../support/load/raw-connection.ts'
import { createTopic, endOfFetched, fetchFrame, produceFrame } from '../support/load/requests.ts'
import { median } from '../support/report.ts'

const CYCLES = 200
/** The first cycles are slower and grow the heap, because V8 is still compiling. */
const WARM_UP = 300
const BYTES = 100
const FETCH_BYTES = 1_000_000

interface Cycle {
  readonly startMs: number
  /** Time until the first record is fetched, including startup. */
  readonly recordMs: number
  readonly closeMs: number
  /** CPU time of the whole cycle, including this client. */
  readonly cpuMs: number
}

async function cycle(): Promise<Cycle> {
  const startedMs = performance.now()
  const cpuBefore = process.cpuUsage()
  const broker = await startBroker()
  const startMs = performance.now() - startedMs
  const port = Number(broker.bootstrapServers.split(':')[1])
  await createTopic(port, 'orders', 1)
  const pending: ((bytes: Buffer) => void)[] = []
  const connection = await RawConnection.open(port, (_, bytes) => pending.shift()!(bytes), true)
  const call = (frame: Buffer): Promise<Buffer> =>
    new Promise((resolve) => {
      pending.push(resolve)
      connection.send(frame)
    })
  await call(produceFrame('orders', 0, 1, BYTES))
  const end = endOfFetched(await call(fetchFrame('orders', 0, 0, FETCH_BYTES)))
  if (end !== 1) throw new Error(`fetched up to ${end}`)
  const recordMs = performance.now() - startedMs
  connection.close()
  const closedMs = performance.now()
  await broker.close()
  const { user, system } = process.cpuUsage(cpuBefore)
  return {
    startMs,
    recordMs,
    closeMs: performance.now() - closedMs,
    cpuMs: (user + system) / 1000,
  }
}

const CLUSTERS = 50

/** Returns the startup time of a three-broker cluster in ms. */
async function clusterStart(): Promise<number> {
  const startedMs = performance.now()
  const cluster = await startCluster({ brokers: 3 })
  const startMs = performance.now() - startedMs
  await cluster.close()
  return startMs
}

function heapBytes(): number {
  setFlagsFromString('--expose-gc')
  ;(runInNewContext('gc') as () => void)()
  return process.memoryUsage().heapUsed
}

/** Measures starting and closing an in-process broker 200 times. */
export const embedding: Benchmark = async ({ amount, report }) => {
  const count = amount(CYCLES, 2)
  for (let n = 0; n < amount(WARM_UP, 1); n++) await cycle()
  const heap = heapBytes()
  const handles = process.getActiveResourcesInfo().length
  const cycles: Cycle[] = []
  for (let n = 0; n < count; n++) cycles.push(await cycle())
  const of = (name: keyof Cycle) => median(cycles.map((each) => each[name]))
  const grownKb = (heapBytes() - heap) / count / 1000
  const moreHandles = process.getActiveResourcesInfo().length - handles
  const clusterStarts: number[] = []
  for (let n = 0; n < amount(CLUSTERS, 1); n++) clusterStarts.push(await clusterStart())
  report.add(`median of ${count} cycles`, {
    'startBroker(), ms': of('startMs'),
    'startBroker() until a record is produced and fetched, ms': of('recordMs'),
    'close(), ms': of('closeMs'),
    'whole cycle, ms CPU': of('cpuMs'),
    'heap growth per cycle, kB': grownKb,
    'leaked handles': moreHandles,
    'startCluster({ brokers: 3 }), ms': median(clusterStarts),
  })
}
