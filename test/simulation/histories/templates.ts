import { join } from 'node:path'
import { Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

/** Returns an empty data directory that `samsa start` has used, for this number of brokers. */
export type Templates = (brokers: number) => string

/** Runs the command once for all histories, because a process takes longer than a history. */
export async function createTemplates(t: Teardown): Promise<Templates> {
  const root = temporaryDirectory(t)
  for (const brokers of [1, 3]) {
    const args = ['start', '--port=0', '--profile=fast', `--data-dir=${brokers}`]
    if (brokers > 1) args.push(`--brokers=${brokers}`)
    const samsa = new Samsa(t, root, args)
    await samsa.ready()
    await samsa.kill('SIGTERM')
  }
  return (brokers) => join(root, `${brokers}`)
}
