// The one line that `samsa start --json` prints. The kits read its fields.

import { resolve } from 'node:path'
import { VERSION } from '../../../env/process/version.ts'
import type { Started, StartResult } from '../discovery/started.ts'
import { escapeJson } from '../terminal/terminal.ts'
import { readKcatSettings } from './security/kcat-settings.ts'

const resultLine = (status: 'ready' | 'error', fields: object): string =>
  escapeJson(JSON.stringify({ status, version: VERSION, ...fields }))

/** @param tested the brokers of a test, which advertise the IP address at which it has reached them */
export function readyLine(
  started: Started,
  pid: number,
  tested?: StartResult['testBrokers'],
): string {
  const { logins = [], directories = [] } = started
  return resultLine('ready', {
    pid,
    bootstrapServers: tested?.bootstrapServers ?? started.addresses,
    controlUrl: started.controlUrl ?? null,
    controlToken: started.controlToken ?? null,
    consoleUrl: started.consoleUrl ?? null,
    schemaRegistryUrl: started.schemaRegistryUrl ?? null,
    directories: directories.map((each) => resolve(each)),
    caFile: readKcatSettings(logins[0]).get('ssl.ca.location') ?? null,
    logins: logins.map(({ user, properties, kcat }) => ({ user, properties, kcat })),
  })
}

export const errorLine = (error: unknown): string =>
  resultLine('error', { message: error instanceof Error ? error.message : String(error) })
