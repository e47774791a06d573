import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { ciOrSoak } from '../../support/soak.ts'

/** Payloads are in hex. A mutated one has one random byte, and may be invalid. */
export interface Case {
  readonly seed: number
  readonly schema: string
  readonly valid: readonly string[]
  readonly mutated: readonly string[]
}

const [first, last = first] = (process.env.RANDOM_RECORDS_SEEDS ?? ciOrSoak('1-15', '1-40')).split(
  '-',
)
export const SEEDS = [first!, last!] as const
const PYTHON = process.env.SAMSA_TEST_SERIALIZERS ?? 'python3'

/** Runs a script of this folder that prints a JSON list. */
export async function runScript<T>(script: string, ...args: string[]): Promise<T[]> {
  const command = ['-B', `test/compat/random-records/${script}`, ...args]
  return JSON.parse((await promisify(execFile)(PYTHON, command, { maxBuffer: 2 ** 28 })).stdout)
}

/** Runs a command of `reference.py`. */
export const reference = <T>(...args: string[]): Promise<T[]> => runScript('reference.py', ...args)
