import { startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { freePort, freePorts } from '../../support/ports.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

/** A broker in a process of its own that keeps its port and its data. */
export interface Server {
  readonly bootstrap: string
  start(): Promise<void>
  kill(): Promise<void>
}

/** Creates a samsa server, or Apache Kafka if SAMSA_TEST_BOOTSTRAP is set. */
export async function serverFor(t: Teardown, config: Record<string, string>): Promise<Server> {
  return process.env.SAMSA_TEST_BOOTSTRAP ? apacheKafka(t, config) : samsa(t, config)
}

async function samsa(t: Teardown, config: Record<string, string>): Promise<Server> {
  const directory = temporaryDirectory(t)
  const port = await freePort()
  const settings = Object.entries(config).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  let running: Samsa | undefined
  return {
    bootstrap: `127.0.0.1:${port}`,
    start: async () => {
      running = new Samsa(t, directory, ['--port', `${port}`, '--data-dir', 'data', ...settings])
      await running.ready()
    },
    kill: async () => {
      await running?.kill('SIGKILL')
    },
  }
}

async function apacheKafka(t: Teardown, properties: Record<string, string>): Promise<Server> {
  const directory = temporaryDirectory(t)
  const [port, controllerPort] = await freePorts(2)
  const options = {
    directory,
    properties,
    heap: '400m',
    port: port!,
    controllerPort: controllerPort!,
  }
  let stop = async (_signal: 'SIGKILL'): Promise<void> => {}
  t.teardown(() => stop('SIGKILL'))
  return {
    bootstrap: `127.0.0.1:${port}`,
    start: async () => {
      ;({ stop } = await startApacheKafka(options))
    },
    kill: () => stop('SIGKILL'),
  }
}
