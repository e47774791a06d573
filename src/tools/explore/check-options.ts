import { namedPathType } from '../../env/disk/host-files.ts'
import { HAS_SIGNALS } from '../../env/process/processes.ts'
import { durationMs } from '../embedded/nodes/broker-clock.ts'
import { PROFILE_NAMES } from '../embedded/options/profiles.ts'
import type { ExploreOptions } from './exploration.ts'
import { needsSignals, parsePlan, parseSelector, stopsService } from './planning/plan.ts'

const isCommand = (value: unknown): boolean => {
  const words: unknown[] = Array.isArray(value) ? value : [value]
  return words.every((word) => typeof word === 'string') && Boolean(words[0]?.trim())
}
const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null
const isDuration = (value: unknown): boolean => durationMs(value as number) > 0

const COMMAND = ['a shell command, or a program and its arguments', isCommand] as const
const TEXT = ['a string', (value: unknown) => typeof value === 'string'] as const

const FLAG = ['a boolean', (value: unknown) => typeof value === 'boolean'] as const
const SELECTORS = [
  'an array of strings',
  (value: unknown) =>
    Array.isArray(value) && value.every((each) => typeof each === 'string' && parseSelector(each)),
] as const
const MAX_PORT = 65_535
/** The settings by which a trial tells the service from the test, and starts empty. */
const RESERVED_SETTING = /^((advertised\.)?listeners|listener\.security\.protocol\.map|log\.dirs?)$/

const RULES: Record<keyof ExploreOptions, readonly [string, (value: unknown) => boolean]> = {
  test: COMMAND,
  run: COMMAND,
  seed: ['a seed or a path', (value) => typeof value === 'string' || isObject(value)],
  varyData: FLAG,
  poisonRecords: FLAG,
  quick: FLAG,
  keepGoing: FLAG,
  only: SELECTORS,
  skip: SELECTORS,
  port: [
    `an integer from 0 to ${MAX_PORT}`,
    (value) => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= MAX_PORT,
  ],
  profile: [
    `one of ${PROFILE_NAMES.join(', ')}`,
    (value) => PROFILE_NAMES.some((each) => each === value),
  ],
  config: ['an object', isObject],
  budget: ['longer than 0', isDuration],
  timeout: ['longer than 0', isDuration],
  replay: TEXT,
  cwd: ['a directory', (value) => typeof value === 'string' && namedPathType(value) === 'other'],
  env: ['an object', isObject],
  signal: ['an AbortSignal', (value) => isObject(value) && 'aborted' in (value as object)],
  onTrial: ['a function', (value) => typeof value === 'function'],
}

/** @throws TypeError that names the invalid option */
export function checkExploreOptions(options: ExploreOptions): void {
  if (options?.test === undefined) throw new TypeError(`test must be ${COMMAND[0]}`)
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(RULES, name)) throw new TypeError(`Unknown option ${name}`)
    const [expected, isValid] = RULES[name as keyof ExploreOptions]
    if (value !== undefined && !isValid(value)) throw new TypeError(`${name} must be ${expected}`)
  }
  const { replay, run, config = {}, only = [], skip = [], keepGoing } = options
  const reserved = Object.keys(config).find((name) => RESERVED_SETTING.test(name))
  if (reserved !== undefined)
    throw new TypeError(`Cannot set ${reserved}: each trial sets it itself`)
  if (!options.poisonRecords && only.some((each) => each.startsWith('poison')))
    throw new TypeError('Cannot select poison records without --poison-records (poisonRecords)')
  if (replay === undefined) return
  if (options.quick)
    throw new TypeError('A replay runs one disturbance, so it cannot use the short set of --quick')
  if (only.length + skip.length > 0 || keepGoing) {
    throw new TypeError('A replay runs one disturbance, so it cannot select, skip or keep going')
  }
  if (parsePlan(replay).some(needsSignals) && !HAS_SIGNALS) {
    throw new TypeError(`Cannot replay ${replay}: Windows has no SIGTERM`)
  }
  if (parsePlan(replay).some(stopsService) && run === undefined) {
    throw new TypeError(
      `Cannot replay ${replay}: it stops the service, but no service is specified`,
    )
  }
}
