import type { Test } from '#tap'
import { startCluster } from '../../../src/index.ts'
import { SEED, Workspace } from './workspace.ts'

export const CONTROLLER = 'data/controller-3000'

/**
 * Stores a cluster of two brokers in `data`, of which only broker 1 is in sync. `old` and `latest` are copies
 * of the controller's directory after the first and the last run. The last run has added the record `c`.
 */
export async function storedCluster(t: Test): Promise<Workspace> {
  const workspace = new Workspace(t)
  for (let run = 1; run <= 4; run++) {
    const directory = workspace.path('data')
    const cluster = await startCluster({ brokers: 2, directory, profile: 'kafka', seed: SEED })
    await cluster.waitForInSync()
    if (run === 4) await cluster.topic('orders').produce({ partition: 0, value: 'c' })
    await cluster.brokers[0]!.stop()
    await cluster.close()
    workspace.copy(CONTROLLER, run === 1 ? 'old' : 'latest')
  }
  return workspace
}

export function moveMetadataCopiesAway(workspace: Workspace): void {
  for (const id of [0, 1])
    workspace.move(`data/broker-${id}/__cluster_metadata-0`, `metadata-${id}`)
}
