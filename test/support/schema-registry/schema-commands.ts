import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Test } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../teardown.ts'

export const record = (name: string, fields: Record<string, unknown>, more: object = {}) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) =>
    isField(type) ? { name: field, ...type } : { name: field, type },
  ),
  ...more,
})

const isField = (value: unknown): value is object =>
  typeof value === 'object' &&
  value !== null &&
  ('default' in value || 'aliases' in value) &&
  !('name' in value)

/** Returns a function that saves a file and returns its path. */
export function fileWriter(t: Test) {
  const directory = temporaryDirectory(t)
  return (name: string, content: string | object): string => {
    const path = join(directory, name)
    mkdirSync(dirname(path), { recursive: true })
    const isRaw = typeof content === 'string' || Buffer.isBuffer(content)
    writeFileSync(path, isRaw ? content : JSON.stringify(content))
    return path
  }
}

/** Runs a command, on a broker if there is one. It rejects if the command throws. */
export async function samsa(broker: RunningBroker | undefined, name: string, ...args: string[]) {
  const notices: string[] = []
  let code = 0
  const lines = await runCommand(
    name,
    args,
    { SAMSA_BOOTSTRAP: broker?.bootstrapServers ?? '127.0.0.1:1' },
    undefined,
    {
      notify: (message) => notices.push(message),
      printStderr: () => {},
      setExitCode: (given) => {
        code = given
      },
    },
  )
  return { out: lines.join('\n'), notices, code }
}

/** Returns the values of a topic as `samsa records` decodes them. */
export async function shownValues(broker: RunningBroker, topic: string, ...args: string[]) {
  return (await samsa(broker, 'records', topic, '-f', '%s\\n', ...args)).out.split('\n')
}
