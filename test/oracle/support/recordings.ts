// `recordings/` holds Apache Kafka's responses to each script. `deviations/` holds the responses expected from
// samsa where it deliberately differs.
import { existsSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import type { Exchange } from '../../support/requests/session.ts'
import { unmetExpectations } from './expectations.ts'

function fileOf(folder: 'recordings' | 'deviations', script: string): URL {
  return new URL(`../${folder}/${script}.golden.json`, import.meta.url)
}

export function readRecording(script: string): Promise<Exchange[]> {
  return readExchanges(fileOf('recordings', script))
}

/** Stores Apache Kafka's responses. Throws instead if one contradicts its step's expected errors. */
export async function writeRecording(
  script: string,
  exchanges: readonly Exchange[],
): Promise<void> {
  const unmet = unmetExpectations(exchanges, exchanges)
  if (unmet.length > 0) {
    const steps = unmet.map(({ label, fields }) => `\n  ${label}: ${fields.join()}`).join('')
    throw new Error(
      `${script} was not recorded. Correct these steps or their expectations:${steps}`,
    )
  }
  await writeExchanges(fileOf('recordings', script), exchanges)
}

/** Reads samsa's expected responses. A script without deviations has no file. */
export async function readDeviations(script: string): Promise<Exchange[]> {
  const file = fileOf('deviations', script)
  return existsSync(file) ? readExchanges(file) : []
}

export function writeDeviations(script: string, exchanges: readonly Exchange[]): Promise<void> {
  const file = fileOf('deviations', script)
  return exchanges.length > 0 ? writeExchanges(file, exchanges) : rm(file, { force: true })
}

async function readExchanges(file: URL): Promise<Exchange[]> {
  return JSON.parse(await readFile(file, 'utf8'))
}

/** Writes one exchange per line, to keep diffs small. */
function writeExchanges(file: URL, exchanges: readonly Exchange[]): Promise<void> {
  const lines = exchanges.map(({ label, response, deviation }) =>
    JSON.stringify({ label, response, deviation }),
  )
  return writeFile(file, `[\n${lines.join(',\n')}\n]\n`)
}
