// Helpers for the tools that change schemas: the command and the console.

import { groupListing } from '../admin/inspect/groups.ts'
import type { Brokers } from '../cluster-client/brokers.ts'
import type { SchemaReference } from './model.ts'
import { registryError } from './registry-error.ts'

/** The protocol type of the group in which Confluent Schema Registry elects its leader. */
const ELECTION_PROTOCOL = 'sr'
const INACTIVE_STATES = ['Empty', 'Dead']

/**
 * Checks that `_schemas` can be written directly. The leader of Confluent Schema Registry assumes that it is
 * the only writer, and could assign the same id to another schema.
 *
 * @throws RegistryError if such a registry is running
 */
export async function requireNoOtherWriter(brokers: Brokers): Promise<void> {
  const election = (await groupListing(brokers)).items.find(
    (each) => each.protocolType === ELECTION_PROTOCOL && !INACTIVE_STATES.includes(each.groupState),
  )
  if (election === undefined) return
  throw registryError(
    'OPERATION_NOT_PERMITTED',
    `Another schema registry (group ${election.groupId}) writes the _schemas topic. Change schemas through its API, for example with samsa schemas --schema-registry URL`,
  )
}

/**
 * Parses `NAME=SUBJECT:VERSION`.
 *
 * @throws TypeError
 */
export function parseReference(text: string): SchemaReference {
  const [, name, subject, version] = /^([^=]+)=(.+):([1-9]\d{0,8})$/.exec(text.trim()) ?? []
  if (name !== undefined) return { name, subject: subject!, version: Number(version) }
  throw new TypeError(`Invalid reference ${text.trim()}: expected NAME=SUBJECT:VERSION`)
}
