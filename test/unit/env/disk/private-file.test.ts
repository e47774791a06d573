import fs from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ensurePrivateFile } from '../../../../src/env/disk/private-file.ts'
import { skipOnWindows } from '../../../support/platform.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const CONTENT = Buffer.from('content')
const UNSAFE = /Other users can modify or replace the directory/
const posix = skipOnWindows('it has no file modes')

t.test('an intact file is reused, and a damaged one is replaced', async (t) => {
  const directory = temporaryDirectory(t)
  const path = ensurePrivateFile(directory, 'file', CONTENT)
  const { ino } = fs.statSync(path)
  t.equal(fs.statSync(ensurePrivateFile(directory, 'file', CONTENT)).ino, ino)
  for (const damaged of ['', 'CONTENT']) {
    fs.writeFileSync(path, damaged)
    t.strictSame(fs.readFileSync(ensurePrivateFile(directory, 'file', CONTENT)), CONTENT)
  }
  t.strictSame(fs.readdirSync(directory), ['file'])
})

t.test('a failed write leaves no temporary file', async (t) => {
  const directory = temporaryDirectory(t)
  fs.mkdirSync(join(directory, 'file'))
  t.throws(() => ensurePrivateFile(directory, 'file', CONTENT))
  t.strictSame(fs.readdirSync(directory), ['file'])
})

t.test('a link or a file that others can write is replaced', posix, async (t) => {
  const directory = temporaryDirectory(t)
  const path = ensurePrivateFile(directory, 'file', CONTENT)
  fs.symlinkSync(path, join(directory, 'link'))
  t.ok(fs.lstatSync(ensurePrivateFile(directory, 'link', CONTENT)).isFile())
  fs.chmodSync(path, 0o666)
  t.equal(fs.statSync(ensurePrivateFile(directory, 'file', CONTENT)).mode & 0o077, 0)
})

t.test('a directory that others can write or rename is rejected', posix, async (t) => {
  const parent = temporaryDirectory(t)
  const directory = fs.mkdtempSync(join(parent, 'private-'))
  fs.chmodSync(parent, 0o777)
  t.throws(() => ensurePrivateFile(directory, 'file', CONTENT), UNSAFE)
  fs.chmodSync(parent, 0o1777)
  t.throws(() => ensurePrivateFile(parent, 'file', CONTENT), UNSAFE)
  t.doesNotThrow(() => ensurePrivateFile(directory, 'file', CONTENT))
})

const asRoot = { skip: process.geteuid?.() !== 0 && 'only root can change the owner of a file' }

t.test("another user's file is replaced, and their directory is rejected", asRoot, async (t) => {
  const parent = temporaryDirectory(t)
  const directory = fs.mkdtempSync(join(parent, 'private-'))
  fs.chownSync(ensurePrivateFile(directory, 'file', CONTENT), 1234, 1234)
  t.equal(fs.statSync(ensurePrivateFile(directory, 'file', CONTENT)).uid, 0)
  fs.chownSync(parent, 1234, 1234)
  for (const each of [parent, directory])
    t.throws(() => ensurePrivateFile(each, 'file', CONTENT), UNSAFE)
})
