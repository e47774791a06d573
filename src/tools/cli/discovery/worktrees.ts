import { dirname, join, resolve } from 'node:path'
import { namedPathType, readNamedFile, realPath } from '../../../env/disk/host-files.ts'

interface Worktree {
  readonly root: string
  /** The git directory that all worktrees of the repository share. */
  readonly common: string
}

/** Tests whether two paths are in different worktrees of one git repository. */
export function areSiblingWorktrees(first: string, second: string): boolean {
  try {
    const [a, b] = [worktreeOf(first), worktreeOf(second)]
    return a !== undefined && b !== undefined && a.root !== b.root && a.common === b.common
  } catch {
    // One of them is unreadable, or its repository was moved.
    return false
  }
}

function worktreeOf(path: string): Worktree | undefined {
  for (let root = path; ; root = dirname(root)) {
    const git = join(root, '.git')
    const type = namedPathType(git)
    if (type === 'other') return { root, common: realPath(git) }
    if (type === 'file') {
      const own = /^gitdir: (.*)$/m.exec(readNamedFile(git).toString())?.[1]
      if (own === undefined) return undefined
      return {
        root,
        common: realPath(resolve(root, own).replace(/[/\\]worktrees[/\\][^/\\]+$/, '')),
      }
    }
    if (dirname(root) === root) return undefined
  }
}
