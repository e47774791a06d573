import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import type { Test } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { VERSION } from '../../../src/env/process/version.ts'
import { directoryWith, type Files, writeFiles } from '../../support/files.ts'
import { freePorts } from '../../support/ports.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'

export const FILE = 'samsa.config.yaml'
export const OVERRIDE_FILE = 'samsa.config.override.yaml'

/**
 * The ports that stand in for port 0. A data directory remembers its ports, and the system could assign an ephemeral
 * one to another test while the broker is stopped. Consecutive machines get different ones.
 */
const portSets = await Promise.all(Array.from({ length: 4 }, () => freePorts(60)))

/**
 * Moves the wall clock by DAYS, replaces port 9092 by DEFAULT_PORT, and lists each background broker's process.
 * Each of FREE_PORTS replaces port 0 once.
 * The first process that creates the directory INTERRUPT_AT is killed or, with PARENT_SIGNAL, sends that signal
 * to its parent. The next broker exits immediately if the file `fail-start` exists.
 */
const PRELOAD = `
const fs = require('node:fs')
const net = require('node:net')
const { DAYS, DEFAULT_PORT, FREE_PORTS, INTERRUPT_AT, PARENT_SIGNAL, SAMSA_BACKGROUND } = process.env
const [now, mkdir] = [Date.now, fs.mkdirSync]
// samsa ignores a function that does not look native.
Date.now = Object.assign(() => now() + DAYS * 86400000, { toString: () => String(now) })
fs.mkdirSync = (path, options) => {
  if (INTERRUPT_AT && path.endsWith(INTERRUPT_AT) && !fs.existsSync(__dirname + '/interrupted')) {
    fs.writeFileSync(__dirname + '/interrupted', String(process.pid))
    process.kill(PARENT_SIGNAL ? process.ppid : process.pid, PARENT_SIGNAL ?? 'SIGKILL')
  }
  return mkdir(path, options)
}
for (const [owner, name] of DEFAULT_PORT ? [[net.Server, 'listen'], [net.Socket, 'connect']] : []) {
  const original = owner.prototype[name]
  owner.prototype[name] = function (...args) {
    const [options] = args.flat()
    if (options?.port === 9092) options.port = Number(DEFAULT_PORT)
    return original.apply(this, args)
  }
}
const claim = (port) => mkdir(__dirname + '/.ports/' + port, { recursive: true }) !== undefined
const listen = net.Server.prototype.listen
net.Server.prototype.listen = function (options, ...rest) {
  if (options?.port === 0) options.port = Number(FREE_PORTS.split(',').find(claim) ?? 0)
  return listen.call(this, options, ...rest)
}
if (SAMSA_BACKGROUND && require('node:worker_threads').isMainThread) {
  fs.appendFileSync(__dirname + '/brokers', JSON.stringify([process.pid, process.cwd()]) + '\\n')
  if (fs.existsSync(__dirname + '/fail-start')) {
    fs.rmSync(__dirname + '/fail-start')
    process.exit(1)
  }
}`

/** A developer's machine, with its own state directory and date. */
export class Machine {
  readonly root: string
  days = 0
  /** The port that stands in for 9092. */
  defaultPort: number | undefined
  /** The script of the installed release. */
  main = MAIN
  private readonly t: Test
  readonly #freePorts = portSets.shift()!

  constructor(t: Test, files: Files = {}) {
    this.t = t
    portSets.push(this.#freePorts)
    this.root = realpathSync(directoryWith(t, { ...files, 'preload.cjs': PRELOAD, brokers: '' }))
  }

  get environment(): Record<string, string> {
    return {
      XDG_STATE_HOME: this.root,
      XDG_CONFIG_HOME: this.root,
      TMPDIR: this.root,
      NODE_OPTIONS: `--require ${JSON.stringify(this.path('preload.cjs'))}`,
      DAYS: `${this.days}`,
      DEFAULT_PORT: `${this.defaultPort ?? ''}`,
      FREE_PORTS: this.#freePorts.join(','),
    }
  }

  path(relative: string): string {
    return join(this.root, relative)
  }

  write(files: Files): void {
    writeFiles(this.root, files)
  }

  spawn(directory: string, line: string, variables = {}): Samsa {
    const environment = { ...this.environment, ...variables }
    const args = line.split(' ')
    return new Samsa(this.t, this.path(directory), args, environment, undefined, this.main)
  }

  async run(directory: string, line: string, variables = {}) {
    const command = this.spawn(directory, line, variables)
    const exitCode = await command.ended()
    return { exitCode, stdout: command.stdout, stderr: command.stderr }
  }

  /** Lists the processes of the running background brokers, without using samsa's records. */
  brokerProcesses(directory?: string): number[] {
    const lines = readFileSync(this.path('brokers'), 'utf8').split('\n').slice(0, -1)
    const alive = lines
      .map((line): [pid: number, cwd: string] => JSON.parse(line))
      .filter(([pid]) => isAlive(pid))
    return alive
      .filter(([, cwd]) => directory === undefined || cwd === this.path(directory))
      .map(([pid]) => pid)
  }

  async killBrokers(directory?: string): Promise<void> {
    for (const pid of this.brokerProcesses(directory)) {
      try {
        process.kill(pid, 'SIGKILL')
      } catch (error) {
        // A broker that has been stopped can exit at any moment.
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
      }
      // Its other threads can keep its ports and locks for a moment after the main thread has exited.
      await until(() => !isAlive(pid) && countThreads(pid) <= 1, 'the broker to exit')
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.killBrokers()
  }
}

function countThreads(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/task`).length
  } catch {
    return 0
  }
}

/** Copies the built command with another version number. @returns the copy's script */
export function otherRelease(): string {
  const folder = `${dirname(MAIN)}-other-release-${process.pid}`
  const main = join(folder, 'cli.cjs')
  if (existsSync(main)) return main
  cpSync(dirname(MAIN), folder, { recursive: true, dereference: true })
  process.once('exit', () => rmSync(folder, { recursive: true }))
  const bundles = readdirSync(join(folder, 'cli')).filter((name) => name.endsWith('.js'))
  let launcher = readFileSync(main, 'utf8')
  for (const name of bundles) {
    // The build wraps long lines, also inside a string.
    const text = readFileSync(join(folder, 'cli', name), 'utf8').replace(
      /"[\d.\\\n]+"/g,
      (literal) => literal.replaceAll('\\\n', ''),
    )
    // The name is the key of the compile cache.
    const key = name.slice(0, -'.js'.length)
    launcher = launcher.replaceAll(key, `other-${key}`)
    writeFileSync(join(folder, 'cli', `other-${name}`), text.replaceAll(`"${VERSION}"`, '"99.0.0"'))
  }
  writeFileSync(main, launcher)
  return main
}
