import type { RunningCluster } from '../../../src/index.ts'
import { startCluster } from '../../support/full-waits.ts'
import { freePort } from '../../support/ports.ts'
import type { Cases, Stage } from './stage.ts'

async function cluster(stage: Stage, replicas: number, minIsr = 1): Promise<RunningCluster> {
  const running = await startCluster({ controlPort: 0 })
  stage.t.teardown(() => running.close())
  await running.createTopic('orders', { replicas, configs: { 'min.insync.replicas': minIsr } })
  stage.use(running)
  return running
}

export const CLUSTER_CASES: Cases = {
  'broker-down': async (stage) => {
    const broker = (await cluster(stage, 3)).brokers[2]!
    stage.useDoctor()
    await stage.recovered()
    await broker.stop()
    return ({ findings }) => {
      stage.t.match(findings[0]!.text, new RegExp(`Broker ${broker.nodeId} .* is down`))
      return broker.start()
    }
  },
  'no-quorum': async (stage) => {
    const running = await cluster(stage, 3)
    stage.useDoctor()
    await stage.recovered()
    running.isolate(3000)
    await running.brokers[2]!.kill()
    return async ({ findings }) => {
      stage.t.match(findings.at(-1)!.text, /Broker 2 .* cannot reach/)
      const rules = (await stage.diagnose()).problems.map(({ rule }) => rule)
      stage.t.notOk(rules.includes('unreachable-broker'))
      running.heal()
      await running.brokers[2]!.start()
    }
  },
  'no-leader': async (stage) => {
    const leader = (await cluster(stage, 1)).leaderOf('orders')!
    await leader.stop()
    return () => leader.start()
  },
  'not-enough-replicas': {
    'a lower minimum, without a console or a producer': async (stage) => {
      const broker = (await cluster(stage, 3, 3)).brokers[2]!
      stage.useDoctor()
      await broker.stop()
      return async (problem) => {
        stage.t.match(problem.remedy, /min\.insync\.replicas=2 /)
        await stage.follow(problem)
        await stage.produce()
        stage.t.strictSame(
          (await stage.diagnose()).problems.map(({ rule }) => rule),
          ['broker-down'],
        )
        await broker.start()
      }
    },
    'the start of a broker': async (stage) => {
      const running = await cluster(stage, 3, 3)
      await running.brokers[2]!.stop()
      await stage.t.rejects(stage.produce())
      return async () => {
        await running.brokers[2]!.start()
        await running.waitForInSync()
        await stage.produce()
      }
    },
  },
  'no-coordinator': async (stage) => {
    const running = await startCluster({
      controlPort: 0,
      profile: 'kafka',
      config: { 'offsets.topic.replication.factor': '3', 'offsets.topic.num.partitions': '1' },
    })
    stage.t.teardown(() => running.close())
    stage.use(running)
    const broker = running.brokers[2]!
    await broker.stop()
    await stage.samsa('brokers', 'remove', `${broker.nodeId}`)
    await running.createTopic('orders', { replicas: 1 })
    stage.kcat('-G billing orders')
    return () => broker.start()
  },
  'unreachable-broker': async (stage) => {
    const broker = await stage.start()
    stage.useDoctor()
    broker.advertise(`127.0.0.1:${await freePort()}`)
    return async () => broker.advertise(null)
  },
  'replication-factor': async (stage) => {
    await stage.start()
    const admin = stage.kafka().admin()
    stage.t.teardown(() => admin.disconnect())
    const create = (replicationFactor: number) =>
      admin.createTopics({ topics: [{ topic: 'invoices', replicationFactor }] })
    await stage.t.rejects(create(3))
    return () => create(-1)
  },
  'failed-request': async (stage) => {
    const fault = (await stage.start()).faults.error('Produce', 'POLICY_VIOLATION')
    await stage.t.rejects(stage.produce())
    return async () => {
      await fault.stop()
      await stage.produce()
    }
  },
  'no-response': async (stage) => {
    const broker = await stage.start()
    // The console's first page starts the capture.
    await (await fetch(`${broker.controlUrl}/console/api/clients`)).json()
    const fault = broker.faults.breakpoint('Produce', 'before')
    const produced = stage.produce()
    return async (problem) => {
      await stage.follow(problem)
      await fault.stop()
      await produced
    }
  },
}
