import { systemRandom } from '../../../../env/random.ts'
import {
  isScram,
  MAX_ITERATIONS,
  ScramMechanism,
  scramOfType,
} from '../../../../security/sasl/scram/mechanism.ts'
import { changeScramUsers, scramUpsertion, scramUsers } from '../../../admin/access.ts'
import { ToolError } from '../options.ts'
import type { ToolCall } from '../tool.ts'
import type { ConfigChanges } from './entity.ts'

/** Prints the SCRAM credentials of one user, or of all. */
export async function describeUsers({ print, client }: ToolCall, name?: string): Promise<void> {
  for (const { user, credentialInfos } of await scramUsers(await client(), name)) {
    const texts = credentialInfos.map(
      ({ mechanism, iterations }) => `${scramOfType(mechanism)}=iterations=${iterations}`,
    )
    print(`SCRAM credential configs for user-principal '${user}' are ${texts.join(', ')}`)
  }
}

/**
 * Applies changes that map a mechanism such as `SCRAM-SHA-512` to `iterations=8192,password=secret`.
 *
 * @throws ToolError that never contains the password
 */
export async function changeUser(
  { client }: ToolCall,
  name: string,
  { added, removed }: ConfigChanges,
): Promise<void> {
  const changes = {
    deletions: removed.map((mechanism) => ({ name, mechanism: scramOf(mechanism).type })),
    upsertions: await Promise.all([...added].map((each) => credentialOf(name, ...each))),
  }
  await changeScramUsers(await client(), changes)
}

async function credentialOf(name: string, mechanism: string, text: string) {
  const { minIterations } = scramOf(mechanism)
  const [, givenIterations, password] =
    /^(?:iterations=(?:-1|(\d+)),)?password=(.+)$/.exec(text) ?? []
  if (!isScram(mechanism) || password === undefined) {
    throw new ToolError(`${mechanism} must have the form [iterations=8192,password=secret]`)
  }
  const iterations = Number(givenIterations ?? minIterations)
  if (iterations < minIterations || iterations > MAX_ITERATIONS) {
    throw new ToolError(`${mechanism} requires ${minIterations} to ${MAX_ITERATIONS} iterations`)
  }
  return scramUpsertion({ name, mechanism, password, iterations }, systemRandom)
}

/** @throws ToolError for other user configs, such as quotas */
function scramOf(name: string) {
  if (isScram(name)) return ScramMechanism[name]
  throw new ToolError(`Cannot alter ${name} and SCRAM credentials in one command`)
}
