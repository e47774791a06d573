import { readFile, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import type { Step } from './session.ts'

function fileOf(scenario: string): string {
  return fileURLToPath(new URL(`./golden/${scenario}.golden.json`, import.meta.url))
}

/** Reads the recorded output of the tools against Apache Kafka. */
export async function readGolden(scenario: string): Promise<Step[]> {
  return JSON.parse(await readFile(fileOf(scenario), 'utf8'))
}

export async function writeGolden(scenario: string, steps: readonly Step[]): Promise<void> {
  await writeFile(fileOf(scenario), `${JSON.stringify(steps, undefined, 1)}\n`)
}
