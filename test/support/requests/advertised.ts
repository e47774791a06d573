import { readFile, writeFile } from 'node:fs/promises'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { WireClient } from '../wire-client.ts'

/** An API as ApiVersions lists it. */
export interface Advertised {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

const RECORDING = new URL('../../oracle/recordings/advertised.golden.json', import.meta.url)

/** Returns the APIs that the broker at `host:port` advertises. */
export async function advertisedBy(bootstrap: string): Promise<Advertised[]> {
  const client = WireClient.to(bootstrap)
  try {
    const response = await client.send(ApiKey.ApiVersions, 4, {
      clientSoftwareName: 'oracle',
      clientSoftwareVersion: '1.0',
    })
    if (response.kind !== 'response') throw new Error(`ApiVersions: ${response.kind}`)
    return response.body.apiKeys as Advertised[]
  } finally {
    client.close()
  }
}

/** Reads the recording of the APIs that Apache Kafka advertises. */
export async function readAdvertised(): Promise<Advertised[]> {
  return JSON.parse(await readFile(RECORDING, 'utf8'))
}

export async function writeAdvertised(advertised: readonly Advertised[]): Promise<void> {
  await writeFile(RECORDING, `[\n${advertised.map((api) => JSON.stringify(api)).join(',\n')}\n]\n`)
}
