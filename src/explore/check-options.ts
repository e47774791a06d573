import { namedPathType } from '../env/disk/host-files.js'
import { durationMs } from '../runtime/broker-clock.js'
import type { ExploreOptions } from './exploration.js'
import { isKill, parsePlan } from './plan.js'

const isCommand = (value: unknown): boolean => {
  const words: unknown[] = Array.isArray(value) ? value : [value]
  return words.every((word) => typeof word === 'string') && Boolean(words[0]?.trim())
}
const isObject = (value: unknown): boolean => typeof value === 'object' && value !== null
const isDuration = (value: unknown): boolean => durationMs(value as number) > 0

const COMMAND = ['a shell command, or a program and its arguments', isCommand] as const
const TEXT = ['a string', (value: unknown) => typeof value === 'string'] as const

const RULES: Record<keyof ExploreOptions, readonly [string, (value: unknown) => boolean]> = {
  test: COMMAND,
  run: COMMAND,
  seed: ['a seed or a path', (value) => typeof value === 'string' || isObject(value)],
  varyData: ['a boolean', (value) => typeof value === 'boolean'],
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
  const { replay, run } = options
  if (replay !== undefined && parsePlan(replay).some(isKill) && run === undefined) {
    throw new TypeError(
      `Cannot replay ${replay}: it kills the service, but no service is specified`,
    )
  }
}
