import { appendFileSync, readFileSync } from 'node:fs'

/** The prefix of fault lines. */
export const NEMESIS = '!'
const AROUND_MS = 3_000
const LINES_MAX = 30
const LINE_LENGTH_MAX = 130
/** The length of the date part of a timestamp. */
const DATE_LENGTH = '2026-01-01T'.length

/** The lines that are most relevant to a failure. */
export interface Explanation {
  readonly faults: readonly string[]
  /** The client events for the same partition around that time, if the failure names one. */
  readonly clients: readonly string[]
}

/** A timestamped log of faults and client events. */
export class Timeline {
  #pending: string[] = []
  readonly path: string

  constructor(path: string) {
    this.path = path
  }

  add(text: string): void {
    this.#pending.push(`${new Date().toISOString()} ${text}\n`)
    if (this.#pending.length >= 1_000) this.flush()
  }

  flush(): void {
    appendFileSync(this.path, this.#pending.join(''))
    this.#pending = []
  }

  explain(message: string): Explanation {
    this.flush()
    const lines = readFileSync(this.path, 'utf8').trimEnd().split('\n')
    const record = recordIn(message)
    const moment = lines.findLastIndex(
      (line) => line.includes(message) || (record && isAbout(line, record)),
    )
    const at = moment === -1 ? lines.length - 1 : moment
    const isNear = (line: string): boolean =>
      Math.abs(timeOf(line) - timeOf(lines[at]!)) < AROUND_MS
    const isFault = (line: string): boolean => line.includes(` ${NEMESIS} `)
    const concerns = (line: string): boolean =>
      record !== undefined && line.includes(record.partition) && isNear(line)
    return {
      faults: [
        ...lines.slice(0, at).filter(isFault).slice(-LINES_MAX),
        ...lines.slice(at).filter((line) => isFault(line) && isNear(line)),
      ].map(shorten),
      clients: [
        ...lines
          .slice(0, at)
          .filter(concerns)
          .slice(-LINES_MAX / 2),
        ...lines
          .slice(at)
          .filter(concerns)
          .slice(0, LINES_MAX / 2),
      ].map(shorten),
    }
  }
}

interface RecordLocation {
  readonly partition: string
  /** NaN if the message does not name a record. */
  readonly offset: number
}

const timeOf = (line: string): number => Date.parse(line.split(' ', 1)[0]!)
const shorten = (line: string): string => line.slice(DATE_LENGTH, DATE_LENGTH + LINE_LENGTH_MAX)

/** `at 7 of orders-1`, or `orders-1 7` */
function recordIn(message: string): RecordLocation | undefined {
  const found = /(?:at (\d+) of )?\b((?:orders|invoices)-\d+)(?: (\d+))?/.exec(message)
  return found ? { partition: found[2]!, offset: Number(found[1] ?? found[3]) } : undefined
}

/** Returns whether a line reports that the record was written or copied. */
function isAbout(line: string, { partition, offset }: RecordLocation): boolean {
  const written = / writes (\d+) from \d+ to (\S+) on \d+: NONE, (\d+)$/.exec(line)
  if (written) {
    const [, count, to, first] = written
    return to === partition && offset >= Number(first) && offset < Number(first) + Number(count)
  }
  const [, of, from, to] = / has copied (\S+) from (\d+) to (\d+)$/.exec(line) ?? []
  return of === partition && offset >= Number(from) && offset < Number(to)
}
