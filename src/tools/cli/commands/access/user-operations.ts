import { systemRandom } from '../../../../env/random.ts'
import { isScram, ScramMechanism, scramOfType } from '../../../../security/sasl/scram/mechanism.ts'
import {
  changeScramUsers,
  type ScramPassword,
  type ScramUser,
  scramUpsertion,
  scramUsers,
} from '../../../admin/access.ts'
import { applyInOrder } from '../../../admin/changes.ts'
import { byName } from '../../../admin/configs.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import type { Value } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { inputLines } from '../../terminal/input-lines.ts'
import { cell, table } from '../../terminal/table.ts'
import { isStdinTerminal } from '../../terminal/terminal.ts'

const userModel = ({ user, credentialInfos }: ScramUser) => ({
  name: user,
  mechanisms: credentialInfos.map(({ mechanism }) => scramOfType(mechanism)).sort(),
})

export async function listUsers(call: CommandContext): Promise<CommandOutput> {
  const { client } = (await call.kafka()).brokers
  const users = (await scramUsers(client)).map(userModel).sort(byName)
  const rows = users.map(({ name, mechanisms }) => [name, mechanisms.join()])
  return { json: { users }, lines: table(['USER', 'MECHANISMS'], rows) }
}

export async function createUser(
  call: CommandContext<{ password: Value; mechanism: Value }>,
): Promise<CommandOutput> {
  const name = call.args[0]!
  const mechanisms = parseMechanisms(call.value('mechanism'))
  const password = call.value('password') ?? (await pipedPassword())
  if (!password)
    throw new UsageError('specify a password with --password TEXT, or pipe it to stdin')
  const { client } = (await call.kafka()).brokers
  const isNew = (await scramUsers(client, name)).length === 0
  // A request can change only one credential of a user.
  const changes = mechanisms.map((mechanism) => ({
    name: `the password for ${mechanism}`,
    apply: async () => {
      const iterations = ScramMechanism[mechanism].minIterations
      const upsertion = await scramUpsertion(
        { name, mechanism, password, iterations },
        systemRandom,
      )
      await changeScramUsers(client, { deletions: [], upsertions: [upsertion] })
    },
  }))
  await applyInOrder('set', changes)
  const change = isNew ? 'created' : 'changed the password of'
  const sentence = `${change} user ${cell(name)} for ${mechanisms.join(' and ')}`
  return { json: { name, mechanisms }, lines: [sentence] }
}

export async function deleteUser(call: CommandContext): Promise<CommandOutput> {
  const name = call.args[0]!
  const { client } = (await call.kafka()).brokers
  const [user] = await scramUsers(client, name)
  if (user === undefined) throw new Error(`user ${name} has no SCRAM credentials`)
  const changes = user.credentialInfos.map(({ mechanism }) => ({
    name: `the credential for ${scramOfType(mechanism)}`,
    apply: () => changeScramUsers(client, { deletions: [{ name, mechanism }], upsertions: [] }),
  }))
  await applyInOrder('deleted', changes)
  return { json: userModel(user), lines: [`deleted the SCRAM credentials of user ${cell(name)}`] }
}

/** @throws UsageError */
function parseMechanisms(text: string | undefined): readonly ScramPassword['mechanism'][] {
  const all = Object.keys(ScramMechanism).filter(isScram)
  const selected = all.filter((name) => name === (text?.toUpperCase() ?? name))
  if (selected.length > 0) return selected
  throw new UsageError(`--mechanism ${text}: expected ${all.join(' or ')}`)
}

/** A terminal would echo the password. */
async function pipedPassword(): Promise<string | undefined> {
  if (isStdinTerminal()) return undefined
  for await (const [line] of inputLines()) return line!.toString()
  return undefined
}
