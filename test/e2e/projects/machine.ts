import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { BrokerRecord } from '../../../src/cli/discovery/broker-record.js'
import { directoryWith, type Files, writeFiles } from '../../support/files.js'
import { Samsa } from '../../support/samsa-command.js'

export const FILE = 'samsa.config.yaml'

/**
 * Moves the wall clock by DAYS. When a process creates the directory INTERRUPT_AT, it is killed or, with
 * PARENT_SIGNAL, sends that signal to its parent.
 */
const PRELOAD = `
const fs = require('node:fs')
const { DAYS, INTERRUPT_AT, PARENT_SIGNAL } = process.env
const [now, mkdir] = [Date.now, fs.mkdirSync]
Date.now = (() => now() + DAYS * 86400000).bind(Date)
let isInterrupted = false
fs.mkdirSync = (path, options) => {
  if (INTERRUPT_AT && path.endsWith(INTERRUPT_AT) && !isInterrupted) {
    isInterrupted = true
    fs.writeFileSync(__dirname + '/interrupted', String(process.pid))
    process.kill(PARENT_SIGNAL ? process.ppid : process.pid, PARENT_SIGNAL ?? 'SIGKILL')
  }
  return mkdir(path, options)
}`

/** A developer's machine, with its own state directory and date. */
export class Machine {
  readonly root: string
  days = 0

  constructor(
    private readonly t: Test,
    files: Files = {},
  ) {
    this.root = realpathSync(directoryWith(t, { ...files, 'preload.cjs': PRELOAD }))
  }

  get environment(): Record<string, string> {
    return {
      XDG_STATE_HOME: this.root,
      XDG_CONFIG_HOME: this.root,
      TMPDIR: this.root,
      NODE_OPTIONS: `--require ${JSON.stringify(this.path('preload.cjs'))}`,
      DAYS: `${this.days}`,
    }
  }

  path(relative: string): string {
    return join(this.root, relative)
  }

  write(files: Files): void {
    writeFiles(this.root, files)
  }

  spawn(directory: string, line: string, variables = {}): Samsa {
    return new Samsa(this.t, this.path(directory), line.split(' '), {
      ...this.environment,
      ...variables,
    })
  }

  async run(directory: string, line: string, variables = {}) {
    const command = this.spawn(directory, line, variables)
    const exitCode = await command.ended()
    return { exitCode, stdout: command.stdout, stderr: command.stderr }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const record of BrokerRecord.all(this.environment)) await record.stop()
  }
}
