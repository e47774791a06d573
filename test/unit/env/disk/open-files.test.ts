import { t } from '#tap'
import { OpenFiles } from '../../../../src/env/disk/open-files.ts'

t.test('idle files are closed when the process runs out of descriptors', async (t) => {
  const files = new OpenFiles()
  const closed: number[] = []
  const open = (number: number, isPinned: boolean): void => {
    const file = {
      path: `/${number}`,
      wasUsed: true,
      isPinned,
      pin: () => {},
      release: () => {},
      closeDescriptor: () => {
        files.remove(file)
        closed.push(number)
      },
    }
    files.add(file)
  }
  for (let i = 0; i < 6; i++) open(i, i % 2 === 0)
  const failing = (code: string, least: number) => () => {
    if (closed.length < least) throw Object.assign(new Error(code), { code })
    return 'opened'
  }
  t.throws(() => files.attempt(failing('EIO', 3)), { code: 'EIO' })
  t.strictSame(closed, [])
  t.equal(files.attempt(failing('EMFILE', 3)), 'opened')
  t.strictSame(closed, [1, 3, 5])
  t.throws(() => files.attempt(failing('EMFILE', 4)), { code: 'EMFILE' }, 'all others are in use')
  let attempts = 0
  const waiting = files.attemptAsync(async () => failing(++attempts < 4 ? 'ENFILE' : 'EIO', 4)())
  await t.rejects(waiting, { code: 'EIO' }, 'an asynchronous open retries')
  t.equal(attempts, 4)
})

t.test('files are pinned when they or their directory are renamed', async (t) => {
  const files = new OpenFiles()
  const pinned: string[] = []
  for (const path of ['/a/1', '/a/2', '/ab/1', '/a/closed']) {
    const pin = () => pinned.push(path)
    const file = {
      path,
      wasUsed: true,
      isPinned: false,
      pin,
      release: () => {},
      closeDescriptor: () => {},
    }
    files.add(file)
    if (path === '/a/closed') files.remove(file)
  }
  files.pinAt('/ab/1')
  t.strictSame(pinned.splice(0), ['/ab/1'])
  files.pinAt('/a')
  t.strictSame(pinned, ['/a/1', '/a/2'])
})
