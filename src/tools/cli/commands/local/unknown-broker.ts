import { resolve } from 'node:path'
import { DiskError } from '../../../../env/disk/disk.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { dataDirectoriesOf } from '../../discovery/broker-record.ts'
import { findLockedDirectory } from '../../discovery/data-directory.ts'
import { runningBrokers } from '../../discovery/local-brokers.ts'
import { ownerOf } from '../../discovery/ownership.ts'
import type { Environment } from '../../parsing/environment.ts'

/**
 * Call this if a project has no running broker.
 * @throws Error if a process uses its data anyway, such as Apache Kafka or the broker of another user or file
 */
export async function requireNoUnknownBroker(
  data: string,
  environment: Environment,
): Promise<void> {
  const locked = await findLockedDirectory(data)
  if (locked === undefined) return
  const [other] = await runningBrokers(environment, ({ state }) =>
    dataDirectoriesOf(state).includes(resolve(data)),
  )
  if (other !== undefined) {
    const { state, clientPorts } = other
    const problem = `${data} is in use by the broker at ${state.addresses}, which belongs to ${ownerOf(state)!.text}.`
    if (!state.isBackground)
      throw new Error(`${problem} Stop it where it runs (process ${state.pid})`)
    throw withAdvice(new Error(problem), `To stop it, run: samsa stop ${clientPorts[0]}`)
  }
  try {
    const lock = await new NodeDisk().lock(locked)
    lock.release()
  } catch (cause) {
    if (!(cause instanceof DiskError) || cause.code !== 'ELOCKED') throw cause
    throw new Error(
      `${cause.message}, of which this user has no record. Stop that process; SIGTERM shuts it down cleanly`,
      { cause },
    )
  }
}
