// The command line of `npm run kafka-suite`. README.md describes the options.
import { parseArgs } from 'node:util'
import { BROKERS, discoverMethods } from './jvm.ts'
import {
  isCandidate,
  isPass,
  isUnexplained,
  type Result,
  readLines,
  readResults,
  reasonFor,
  writeResults,
} from './results.ts'
import { DEFAULT_OPTIONS, productCommit, runSuite, type SuiteOptions } from './suite.ts'

const { values: flags, positionals } = parseArgs({
  options: {
    list: { type: 'string' },
    record: { type: 'boolean' },
    resume: { type: 'boolean' },
    unfinished: { type: 'boolean' },
    broker: { type: 'string', default: DEFAULT_OPTIONS.broker },
    threads: { type: 'string' },
    retries: { type: 'string' },
    'max-sets': { type: 'string' },
    'no-isolation': { type: 'boolean' },
  },
  allowPositionals: true,
})

function integerFlag(name: 'threads' | 'retries' | 'max-sets', min: number): number | undefined {
  if (flags[name] === undefined) return undefined
  const value = Number(flags[name])
  if (Number.isInteger(value) && value >= min) return value
  throw new Error(`--${name} must be an integer of at least ${min}, not "${flags[name]}".`)
}

function parseOptions(): SuiteOptions {
  const broker = BROKERS.find((name) => name === flags.broker)
  if (broker === undefined) throw new Error(`--broker must be one of ${BROKERS.join(', ')}.`)
  if (flags.record && broker === 'kafka') throw new Error('--record is only for results of samsa.')
  if (flags.record && productCommit().endsWith('-dirty'))
    throw new Error('--record stores a commit with each result. Commit the changes in src first.')
  return {
    ...DEFAULT_OPTIONS,
    broker,
    threads: integerFlag('threads', 1) ?? DEFAULT_OPTIONS.threads,
    retries: integerFlag('retries', 0) ?? DEFAULT_OPTIONS.retries,
    maxParameterSets: integerFlag('max-sets', 1),
    isolated: !flags['no-isolation'],
  }
}

/** Returns the recorded results. Before recording, it adds and removes methods to match the jars. */
function loadResults(): Map<string, Result> {
  const recorded = readResults()
  if (!flags.record) return recorded
  const notRun = { outcome: 'not-run', commit: '-', omittedSets: 0 } as const
  return new Map(
    discoverMethods().map((method) => [method, recorded.get(method) ?? { method, ...notRun }]),
  )
}

const isUnfinished = (result: Result): boolean =>
  result.outcome === 'not-run' ||
  isUnexplained(result) ||
  (isPass(result) && result.omittedSets > 0)

function selectMethods(results: ReadonlyMap<string, Result>): string[] {
  const pattern = new RegExp(positionals.join('|'))
  const listed = flags.list ? readLines(flags.list) : [...results.keys()].filter(isCandidate)
  const matching = listed.filter((method) => pattern.test(method))
  if (matching.length === 0) throw new Error(`No test method matches ${pattern}.`)
  const commit = productCommit()
  return matching.filter((method) => {
    const result = results.get(method)
    if (result === undefined) throw new Error(`Unknown test method ${method}.`)
    if (flags.unfinished) return isUnfinished(result)
    return !flags.resume || isUnfinished(result) || result.commit !== commit
  })
}

const options = parseOptions()
const results = loadResults()
const methods = selectMethods(results)
console.log(`Running ${methods.length} methods, with logs in ${options.logDirectory}`)
for await (const attempt of runSuite(methods, options)) {
  const { method, outcome, error } = attempt
  const cause = outcome === 'fail' ? ` (${reasonFor(method)?.kind ?? 'unexplained'}) ${error}` : ''
  console.log(`${outcome} ${method}${cause}`)
  results.set(method, attempt)
  if (flags.record) writeResults(results)
}
const count = (test: (result: Result) => boolean): number =>
  methods.filter((method) => test(results.get(method)!)).length
console.log(
  `${count(isPass)} of ${methods.length} passed, ${count(isUnexplained)} failed without a known reason`,
)
process.exitCode = count(isUnexplained) === 0 ? 0 : 1
