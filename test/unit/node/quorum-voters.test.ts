import { t } from '#tap'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
} from '../../../src/protocol/schema/add-raft-voter.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../../src/protocol/schema/remove-raft-voter.ts'
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../../src/protocol/schema/update-features.ts'
import { CLUSTER_ID, Controllers, IDS } from './controllers.ts'

const BOOTSTRAP = {
  'controller.quorum.voters': '',
  'controller.quorum.bootstrap.servers': 'node-1:9093',
}
const JOINING = { ...BOOTSTRAP, 'controller.quorum.auto.join.enable': 'true' }

const levelOf = async (controllers: Controllers, id: number): Promise<number | undefined> => {
  const { finalizedFeatures } = await controllers.versions(id)
  return finalizedFeatures.find(({ name }) => name === 'kraft.version')?.maxVersionLevel
}

t.test('a running quorum upgrades from static to dynamic voters', async (t) => {
  const controllers = new Controllers(t)
  const { world, running } = controllers
  for (const id of IDS) await controllers.start(id)
  const { nodeId, raft } = await controllers.leader()
  const upgrade = async (validateOnly: boolean) => {
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }]
    const pending = controllers
      .clientOf(nodeId)
      .send(UpdateFeaturesRequest, UpdateFeaturesResponse, LATEST_VERSION, {
        featureUpdates,
        validateOnly,
      })
    return world.run(pending)
  }
  t.match(
    await upgrade(true),
    {
      errorCode: ErrorCode.INVALID_UPDATE_VERSION,
      errorMessage: /because not all of the voters support it/,
    },
    'the other voters have not reported their versions',
  )
  await world.pass(5_000)
  t.equal((await upgrade(true)).errorCode, ErrorCode.NONE)
  t.equal(await levelOf(controllers, nodeId), undefined, 'validateOnly changes nothing')
  t.equal((await upgrade(false)).errorCode, ErrorCode.NONE)
  await controllers.leader()
  for (const id of IDS) t.equal(await levelOf(controllers, id), 1)
  t.strictSame(
    raft.voters.voters().map(({ id, endpoints }) => [id, endpoints]),
    IDS.map((id) => [id, [{ name: 'CONTROLLER', host: `node-${id}`, port: 9093 }]]),
  )
  const directories = new Set(raft.voters.voters().map(({ directoryId }) => directoryId))
  t.equal(directories.size, IDS.length)
  await controllers.stop(nodeId)
  await controllers.leader()
  t.equal(running.size, 2, 'the remaining voters elect a leader')
})

t.test('a controller is added and removed on request', async (t) => {
  const controllers = new Controllers(t)
  const { world } = controllers
  const { raft } = await controllers.start(1, BOOTSTRAP)
  const joining = await controllers.start(2, BOOTSTRAP)
  await controllers.leader()
  await world.pass(5_000)
  t.strictSame(raft.voters.ids(), [1], 'the new controller is an observer')
  const directoryId = controllers.directoryOf(2)
  const key = { clusterId: CLUSTER_ID, voterId: 2, voterDirectoryId: directoryId }
  const add = (nodeId = 1) =>
    world.run(
      controllers.clientOf(nodeId).send(AddRaftVoterRequest, AddRaftVoterResponse, LATEST_VERSION, {
        ...key,
        timeoutMs: 1000,
        listeners: [{ name: 'CONTROLLER', host: 'node-2', port: 9093 }],
      }),
    )
  t.match(await add(2), { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: '' })
  t.match(await add(), { errorCode: ErrorCode.NONE, errorMessage: null })
  t.match(raft.voters.get(2), { directoryId, kraftVersionMin: 0, kraftVersionMax: 1 })
  t.equal((await add()).errorCode, ErrorCode.DUPLICATE_VOTER)
  const removed = await world.run(
    controllers.clientOf(1).send(RemoveRaftVoterRequest, RemoveRaftVoterResponse, LATEST_VERSION, {
      ...key,
      voterId: 1,
      voterDirectoryId: controllers.directoryOf(1),
    }),
  )
  t.match(removed, { errorCode: ErrorCode.NONE, errorMessage: null })
  await world.runUntil(() => joining.raft.core.state.name === 'leader', 60_000)
  t.strictSame(joining.raft.voters.ids(), [2])
  await controllers.leader()
  t.equal(raft.core.state.name, 'follower', 'the removed voter follows the new leader')
})

t.test('controllers join automatically, also with a new disk or address', async (t) => {
  const controllers = new Controllers(t)
  const { world } = controllers
  const { raft } = await controllers.start(1, BOOTSTRAP)
  for (const id of [2, 3]) await controllers.start(id, JOINING)
  const voters = () => raft.voters.ids().sort().join()
  await world.runUntil(() => voters() === '1,2,3', 60_000)

  await controllers.stop(3)
  const lost = raft.voters.get(3)!.directoryId
  controllers.loseDisk(3)
  await controllers.start(3, JOINING)
  await world.runUntil(() => voters() === '1,2', 60_000)
  await world.runUntil(() => voters() === '1,2,3', 60_000)
  t.not(raft.voters.get(3)!.directoryId, lost)

  await controllers.stop(2)
  const moved = { ...JOINING, listeners: 'CONTROLLER://node-2:9094' }
  await controllers.start(2, moved)
  await world.runUntil(() => raft.voters.get(2)?.endpoints[0]?.port === 9094, 60_000)
  await controllers.stop(1)
  await controllers.leader()
})

t.test('a sole voter restarts without a voter configuration', async (t) => {
  const controllers = new Controllers(t)
  await controllers.start(1, { 'controller.quorum.voters': '1@node-1:9093' })
  await controllers.start(2, BOOTSTRAP)
  await controllers.leader()
  await controllers.stop(1)
  const { raft } = await controllers.start(1, BOOTSTRAP)
  await controllers.leader()
  t.equal(raft.core.kraftVersion, 0)
  t.strictSame(raft.voters.ids(), [1])
})
