import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ProduceRequest } from '../../src/protocol/schema/produce.ts'
import type { SearchedTopics } from '../../src/tools/console/search/routes.ts'
import type { SearchPage } from '../../src/tools/console/search/search-step.ts'
import { SearchResults } from '../../src/tools/console/web/search/search-results.ts'
import { mapInBatches } from '../../src/util/map-in-batches.ts'
import { freePort } from '../../test/support/ports.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { batchOf, call, createTopic, PRODUCE_VERSION } from '../support/load/requests.ts'
import { cpuSeconds, residentBytes } from '../support/process-stats.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import type { Figures } from '../support/report.ts'

const RECORD_BYTES = 100
const SETTLE_MS = 1000
/** Matches no record, so that the search reads all of them. */
const CONDITIONS = [{ place: 'any', operator: 'contains', text: '4bf92f35' }]

interface Setup {
  readonly topics: number
  /** In each topic. */
  readonly partitions: number
  /** In each partition. */
  readonly batches: number
  readonly batchRecords: number
}

const MANY: Setup = { topics: 1000, partitions: 3, batches: 1, batchRecords: 100 }
const LARGE: Setup = { topics: 2, partitions: 12, batches: 40, batchRecords: 1000 }
const PARTS: Readonly<Record<string, Setup>> = {
  many: MANY,
  large: LARGE,
  larger: { ...LARGE, batches: 160 },
}

async function fill(port: number, setup: Setup): Promise<void> {
  const records = batchOf(setup.batchRecords, RECORD_BYTES)
  const partitionData = Array.from({ length: setup.partitions }, (_, index) => ({ index, records }))
  const names = Array.from({ length: setup.topics }, (_, index) => `topic-${index}`)
  await mapInBatches(names, async (name) => {
    await createTopic(port, name, setup.partitions)
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }] }
    for (let batch = 0; batch < setup.batches; batch++) {
      await call(port, ProduceRequest, PRODUCE_VERSION, request)
    }
  })
}

async function jsonOf<T>(request: Promise<Response>): Promise<T> {
  const response = await request
  if (!response.ok) throw new Error(`The search failed: ${await response.text()}`)
  return (await response.json()) as T
}

/** Searches as the topic list does. Returns the number of offsets scanned. */
async function search(api: string, selection: SearchedTopics): Promise<number> {
  const results = new SearchResults(selection, Date.now())
  const headers = { 'content-type': 'application/json' }
  while (results.unfinishedTopics > 0) {
    const body = JSON.stringify({ cursors: results.nextCursors, conditions: CONDITIONS })
    results.add(
      await jsonOf<SearchPage[]>(fetch(`${api}/records`, { method: 'POST', headers, body })),
    )
  }
  return results.scanned
}

async function measure(dist: string, directory: string, setup: Setup): Promise<Figures> {
  const consolePort = await freePort()
  const dataDirectory = mkdtempSync(join(directory, 'data-'))
  const options = ['--data-dir', dataDirectory, '--console-port', String(consolePort)]
  const broker = await RegistryBroker.start(options, { dist, isProbed: true })
  const api = `http://127.0.0.1:${consolePort}/console/api/search`
  try {
    await fill(broker.port, setup)
    const selection = await jsonOf<SearchedTopics>(fetch(`${api}/topics`))
    await pause(SETTLE_MS)
    await broker.longestPause()
    const [startMs, startCpu] = [performance.now(), cpuSeconds(broker.pid)]
    const scanned = await search(api, selection)
    const expected = setup.topics * setup.partitions * setup.batches * setup.batchRecords
    if (scanned !== expected) throw new Error(`Scanned ${scanned} of ${expected} offsets`)
    return {
      'search, s': (performance.now() - startMs) / 1000,
      'CPU, s': cpuSeconds(broker.pid) - startCpu,
      'longest pause, ms': (await broker.longestPause()).pauseMs,
      'memory afterwards, MB': residentBytes(broker.pid) / 1e6,
    }
  } finally {
    // A clean shutdown would flush every partition.
    await broker.stop('SIGKILL')
  }
}

/** Measures the console's search in all topics. */
export const consoleSearch: Benchmark = async (options) => {
  const { amount, builds, directory, rounds, report, only = 'many' } = options
  const part = PARTS[only]
  if (part === undefined) throw new Error(`--only must be one of: ${Object.keys(PARTS).join(', ')}`)
  const setup = { ...part, topics: amount(part.topics, 2), batches: amount(part.batches, 1) }
  for (let round = 1; round <= rounds; round++) {
    for (const { name, dist } of builds) {
      // An executable cannot load the probe.
      if (dist !== undefined) report.add(name, await measure(dist, directory, setup))
    }
  }
}
