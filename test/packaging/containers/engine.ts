import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type RunOptions, type RunResult, run } from '../../support/run.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** The Docker CLI, or podman, which takes the same arguments. */
export class Engine {
  private readonly command: string
  /** The variables for programs that use Docker's API. */
  readonly environment: Readonly<Record<string, string>>

  private constructor(command: string, environment: Readonly<Record<string, string>>) {
    this.command = command
    this.environment = environment
  }

  /** Uses podman if `test/packaging/containers/setup` has installed it, and otherwise Docker. */
  static async start(t: Teardown): Promise<Engine> {
    const folder = process.env.SAMSA_TEST_CONTAINERS
    if (folder === undefined || !existsSync(join(folder, 'done'))) return new Engine('docker', {})
    const socket = join(folder, `${process.pid}.sock`)
    const environment = {
      CONTAINERS_CONF: join(folder, 'containers.conf'),
      CONTAINERS_STORAGE_CONF: join(folder, 'storage.conf'),
      DOCKER_HOST: `unix://${socket}`,
      // Ryuk would need another image, and the tests stop their own containers.
      TESTCONTAINERS_RYUK_DISABLED: 'true',
      // Some libraries mistake the host for a container and look for ports at another address.
      TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.1',
      TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
    }
    const service = spawn('podman', ['system', 'service', '--time=0', `unix://${socket}`], {
      env: { ...process.env, ...environment },
      stdio: 'ignore',
    })
    t.teardown(() => service.kill('SIGKILL'))
    await until(() => existsSync(socket), 'the API of podman')
    return new Engine('podman', environment)
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    return run(this.command, args, { ...options, env: { ...this.environment, ...options.env } })
  }

  /**
   * Runs a command and returns its output.
   * @throws Error with the output if the exit code is not 0
   */
  async must(args: readonly string[], options?: RunOptions): Promise<string> {
    const { code, stdout, stderr } = await this.run(args, options)
    if (code === 0) return stdout.trim()
    throw new Error(`${this.command} ${args.join(' ')}: ${code}\n${stdout}${stderr}`)
  }
}
