// Usage: node scripts/release/smoke.ts executable DIR | image NAME
// Produces and consumes with every codec on a release artifact: this system's executable in DIR, or an
// image. Only Node's own modules may be imported here, because the script runs without node_modules.
import { strictEqual } from 'node:assert'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { containerEngine } from './image.ts'
import { executableName } from './platforms.ts'
import { version } from './version.ts'

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd']
const TIMEOUT_MS = 60_000

/** Runs a command of the artifact against its broker, and returns the output. */
type Samsa = (...args: string[]) => string

const run = (command: string, ...args: string[]) =>
  execFileSync(command, args, { encoding: 'utf8', timeout: TIMEOUT_MS }).trim()

/** Waits for a broker's ready line, and returns its port. */
async function portOf(broker: ChildProcess & { stdout: Readable }): Promise<string> {
  const timer = setTimeout(() => broker.kill('SIGKILL'), TIMEOUT_MS)
  let output = ''
  try {
    for await (const chunk of broker.stdout.iterator({ destroyOnReturn: false })) {
      output += chunk
      const port = /is ready at \S+:(\d+)\D/.exec(output)?.[1]
      if (port !== undefined) return port
    }
    throw new Error(`The broker exited or did not start within ${TIMEOUT_MS} ms:\n${output}`)
  } finally {
    clearTimeout(timer)
  }
}

function produce(samsa: Samsa): void {
  for (const codec of CODECS) {
    samsa('topics', 'create', codec, '--set', `compression.type=${codec}`)
    samsa('produce', codec, `compressed with ${codec}`)
  }
}

function consume(samsa: Samsa): void {
  for (const codec of CODECS) {
    strictEqual(samsa('records', codec, '--format', '%s'), `compressed with ${codec}`)
  }
}

/** Produces, restarts the broker, and consumes. */
async function checkExecutable(folder: string): Promise<void> {
  const executable = resolve(folder, executableName(version, `${process.platform}-${process.arch}`))
  // Workflow artifacts lose their permissions.
  chmodSync(executable, 0o755)
  strictEqual(run(executable, '--version'), version)
  using data = mkdtempDisposableSync(join(tmpdir(), 'samsa-smoke-'))
  for (const step of [produce, consume]) {
    const broker = spawn(executable, ['start', '--port', '0', '--data-dir', data.path], {
      // On Windows, a signal would kill the broker.
      env: { ...process.env, SAMSA_STOP_ON_EOF: '1' },
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const exited = once(broker, 'exit')
    try {
      const address = `127.0.0.1:${await portOf(broker)}`
      step((...args) => run(executable, ...args, '--bootstrap', address))
    } finally {
      broker.stdin.end()
      await exited
    }
    strictEqual(broker.exitCode, 0, 'The broker did not shut down cleanly')
  }
}

async function checkImage(image: string): Promise<void> {
  const engine = containerEngine()
  if (engine === undefined) throw new Error('Testing the image requires docker or podman')
  const container = run(engine, 'create', '--network', 'none', image)
  try {
    await portOf(
      spawn(engine, ['start', '--attach', container], { stdio: ['ignore', 'pipe', 'inherit'] }),
    )
    const samsa: Samsa = (...args) => run(engine, 'exec', container, 'samsa', ...args)
    strictEqual(samsa('--version'), version)
    produce(samsa)
    consume(samsa)
  } finally {
    run(engine, 'rm', '--force', '--volumes', container)
  }
}

const CHECKS = new Map([
  ['executable', checkExecutable],
  ['image', checkImage],
])
const [product = '', location] = process.argv.slice(2)
const check = CHECKS.get(product)
if (check === undefined || location === undefined) {
  console.error('Usage: node scripts/release/smoke.ts executable DIR | image NAME')
  process.exit(2)
}
await check(location)
console.log(`The ${product} of samsa ${version} produces and consumes`)
