// Counts the tests in the TAP output of a test process. tap's own totals count assertions.
import { Parser, type Result } from 'tap-parser'
import type { TestProcess } from './processes.ts'

/** The nesting level of a file's own tests. The process has level 0. */
const TOP_LEVEL = 1
/** Tests that take longer than this many ms are listed. */
const SLOW_MS = Number(process.env.SAMSA_TEST_SLOW_MS ?? Number.POSITIVE_INFINITY)

export interface Counts {
  passed: number
  failed: number
  skipped: number
  todo: number
}

/** A test or a process whose output has started. */
interface Block {
  readonly name: string | undefined
  /** Whether it is the test that loads a file. */
  readonly isMarker: boolean
  /** The number of failures at its start. */
  readonly failedBefore: number
  isTest: boolean
  /** Whether its failure has been counted. */
  isCounted: boolean
}

type Diagnostics = Readonly<Record<string, unknown>>

export const noCounts = (): Counts => ({ passed: 0, failed: 0, skipped: 0, todo: 0 })

export function addCounts(totals: Counts, counts: Counts): void {
  for (const key of Object.keys(totals) as (keyof Counts)[]) totals[key] += counts[key]
}

/** Formats totals as the last line of a run. Todo tests did not run either, so they are skipped. */
export function formatCounts({ passed, failed, skipped, todo }: Counts): string {
  const notRun = skipped + todo > 0 ? `, ${skipped + todo} skipped` : ''
  return `${passed} passed, ${failed} failed${notRun}`
}

/** The parser removes the escapes of `#` and `\` from the name of a result, but not from that of a subtest. */
const unescapeName = (name: string): string => name.replace(/\\([\\#])/g, '$1')

function formatDiagnostics({ stack, source, diff, at: _, ...rest }: Diagnostics): unknown[] {
  const fields = Object.entries(rest).map(([key, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    return `  ${key}: ${text?.slice(0, 4000)}`
  })
  return [diff, source, ...fields, stack].filter(Boolean)
}

/**
 * The results of one test process. A test is a `t.test()` without subtests, and it fails once however
 * many of its assertions fail. A crash, timeout or bail-out, a file without tests and a file that
 * never ran each count as a failed test.
 */
export class Results {
  /** The CPU time that the process has reported at its exit. */
  cpuSeconds = 0
  readonly #counts = noCounts()
  readonly #label: string
  readonly #print: (line: string) => void
  readonly #parser = new Parser()
  /** The process and its open tests, outermost first. */
  readonly #stack: Block[] = [
    { name: undefined, isMarker: false, failedBefore: 0, isTest: false, isCounted: false },
  ]
  /** The test file that is being reported, and whether it has reported anything yet. */
  #file: { readonly name: string; isEmpty: boolean } | undefined
  readonly #pendingFiles: Set<string>

  constructor({ label, paths }: TestProcess, print: (line: string) => void) {
    this.#label = label
    this.#print = print
    this.#pendingFiles = new Set(paths)
    this.#listen(this.#parser)
    this.#parser.on('comment', (text: string) => {
      if (text.startsWith('# cpu=')) this.cpuSeconds = Number(text.slice('# cpu='.length))
    })
  }

  /** Processes the next piece of the process's output. */
  write(text: string): void {
    this.#parser.write(text)
  }

  /** Returns the totals. `exit` is the process's exit code or signal. */
  finish(exit: number | string): Counts {
    this.#parser.end()
    this.#closeUnfinished(TOP_LEVEL)
    const { ok, plan } = this.#parser.results!
    if (this.#counts.failed === 0 && (exit !== 0 || !ok || plan.skipAll)) {
      this.#fail(`process ended with ${exit}`)
    }
    this.#endFile()
    for (const file of this.#pendingFiles) {
      this.#counts.failed++
      this.#print(`not ok ${file} did not run`)
    }
    return this.#counts
  }

  #listen(parser: Parser): void {
    const subtestLevel = parser.level + 1
    parser.on('child', (child: Parser) => {
      this.#start(unescapeName(child.name), subtestLevel)
      this.#listen(child)
    })
    parser.on('assert', (result: Result) => {
      // A subtest ends with a test point of the same name.
      if (this.#stack[subtestLevel]?.name === result.name) this.#end(result, subtestLevel)
      else if (result.skip) this.#skip('skip', result)
      else if (result.todo) this.#skip('todo', result)
      else if (!result.ok) this.#fail(result.name, result.diag)
    })
  }

  #start(name: string, level: number): void {
    this.#closeUnfinished(level)
    const isMarker = level === TOP_LEVEL && this.#pendingFiles.delete(name)
    if (isMarker) {
      this.#endFile()
      this.#file = { name: name, isEmpty: true }
    } else {
      this.#stack.at(-1)!.isTest = false
      if (this.#file) this.#file.isEmpty = false
    }
    const failedBefore = this.#counts.failed
    this.#stack.push({ name, isMarker, failedBefore, isTest: !isMarker, isCounted: false })
  }

  #end({ ok, skip, todo, diag, time }: Result, level: number): void {
    this.#closeUnfinished(level + 1)
    const block = this.#stack.at(-1)!
    const hasFailed = () => this.#counts.failed > block.failedBefore
    if (!ok && !skip && !todo && !hasFailed()) this.#fail('failed', diag)
    if (level === TOP_LEVEL && time !== null && time > SLOW_MS) {
      this.#print(`# slow: ${Math.round(time)} ms, ${this.#file?.name} > ${block.name}`)
    }
    if (block.isTest && !hasFailed()) this.#counts[todo ? 'todo' : skip ? 'skipped' : 'passed']++
    this.#stack.pop()
  }

  /** Closes the tests at `level` and deeper, for which tap reported no result. */
  #closeUnfinished(level: number): void {
    while (this.#stack.length > level) {
      if (this.#counts.failed === this.#stack.at(-1)!.failedBefore) this.#fail('did not finish')
      this.#stack.pop()
    }
  }

  #endFile(): void {
    if (this.#file?.isEmpty) {
      this.#counts.failed++
      this.#print(`not ok ${this.#file.name} contains no tests`)
    }
    this.#file = undefined
  }

  #fail(message: string, diagnostics?: Diagnostics): void {
    const block = this.#stack.at(-1)!
    // Failures outside any test may come from different files, so each of them counts.
    if (!block.isCounted || this.#stack.length === 1) this.#counts.failed++
    block.isCounted = true
    if (this.#file) this.#file.isEmpty = false
    this.#print(
      [`not ok ${this.#title(message)}`, ...formatDiagnostics(diagnostics ?? {})].join('\n'),
    )
  }

  #skip(type: 'skip' | 'todo', event: Result): void {
    this.#counts[type === 'skip' ? 'skipped' : 'todo']++
    if (this.#file) this.#file.isEmpty = false
    const reason = typeof event[type] === 'string' ? `: ${event[type]}` : ''
    this.#print(`# ${type} ${this.#title(event.name)}${reason}`)
  }

  #title(message: string): string {
    const [, ...tests] = this.#stack
    const where = this.#file?.name ?? this.#label
    const names = tests.filter(({ isMarker }) => !isMarker).map(({ name }) => name)
    return [where, ...names, message].filter(Boolean).join(' > ')
  }
}
