import { parse, relative, resolve } from 'node:path'
import { shellQuote } from '../../../util/shell-quote.ts'
import type { LoginFiles } from '../../embedded/nodes/security/client-files.ts'
import { DEFAULT_ADDRESS } from '../discovery/default-address.ts'
import { findProject } from '../discovery/project-discovery.ts'
import type { Started } from '../discovery/started.ts'
import type { Environment } from '../parsing/environment.ts'

/**
 * Builds the startup message. Programs parse the ready line and the lines with URLs.
 *
 * @param mode if set, adds example commands and how to stop the broker
 */
export function welcome(
  started: Started,
  environment: Environment,
  mode: 'foreground' | 'background' | 'up' | undefined,
): readonly string[] {
  const { addresses, servesClients, schemaRegistryUrl, controlUrl, consoleUrl } = started
  const { logins = [], joinFile, otherAddresses = [] } = started
  const lines = [`samsa is ready at ${addresses}, its data ${dataLocation(started)}`]
  if (otherAddresses.length > 0) lines.push(`it also listens on ${otherAddresses.join(', ')}`)
  if (schemaRegistryUrl !== undefined) {
    lines.push(`its schema registry is at ${schemaRegistryUrl}`)
  }
  if (started.hasControlPort) lines.push(`its control API is at ${controlUrl}`)
  if (consoleUrl !== undefined) lines.push(`its console is at ${consoleUrl}`)
  for (const { user, properties } of logins) {
    const who = user === null ? 'clients log in' : `${shellQuote(user)} logs in`
    lines.push(`${who} with ${displayPath(properties)}`)
  }
  if (joinFile !== undefined)
    lines.push(`joining nodes need the settings in ${displayPath(joinFile)}`)
  if (started.profile !== undefined) lines.push(`its profile is ${started.profile}`)
  if (started.projectNote !== undefined) lines.push(started.projectNote)
  if (mode === undefined) return lines
  // When run through npm, samsa may not be on the PATH.
  const samsa = environment.npm_command === undefined ? 'samsa' : 'npx samsa'
  const [first] = addresses.split(',')
  const isDefaultTarget =
    mode === 'up' || (first === DEFAULT_ADDRESS && findProject() === undefined)
  const where = isDefaultTarget ? '' : ` --bootstrap ${shellQuote(first!)}`
  if (servesClients) {
    lines.push(
      `Try:     ${samsa} produce greetings hello${where}`,
      `         ${samsa} records greetings${where}`,
    )
  }
  if (logins[0] !== undefined) lines.push(...clientExamples(first!, logins[0]))
  lines.push(
    mode === 'foreground'
      ? 'Stop it: Ctrl-C'
      : `Stop it: ${samsa} ${mode === 'up' ? 'down' : 'stop'}`,
  )
  return lines
}

/** Returns example commands for other clients. */
function clientExamples(
  address: string,
  { properties, kcat, notForKcat }: LoginFiles,
): readonly string[] {
  const others = notForKcat.map((name) => ` -X ${name}=…`).join('')
  const config = shellQuote(displayPath(properties))
  return [
    `         kafka-topics.sh --bootstrap-server ${shellQuote(address)} --command-config ${config} --list`,
    `         kcat -F ${shellQuote(displayPath(kcat))}${others} -L`,
  ]
}

function dataLocation({ directories }: Started): string {
  return directories === undefined ? 'in memory' : `in ${directories.map(displayPath).join(', ')}`
}

/** Returns a path relative to the working directory if it is inside it, unless that is the root. */
export function displayPath(directory: string): string {
  const here = process.cwd()
  const path = relative(here, directory)
  return path.startsWith('..') || here === parse(here).root ? resolve(directory) : path || '.'
}
