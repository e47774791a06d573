// The one rule that assigns a broker to a project.

import { basename, dirname, join } from 'node:path'
import { currentDirectory } from '../../../env/disk/absolute-path.ts'
import { type BrokerState, dataDirectoriesOf } from './broker-record.ts'
import { DEFAULT_DATA_DIRS } from './data-directory.ts'
import { findProject, hasStandardName, type LocalProject } from './project-discovery.ts'
import { areSiblingWorktrees } from './worktrees.ts'

export interface Owner {
  /** The directory of a project, the path of a file that needs `--project`, or a data directory. */
  readonly path: string
  /** A noun phrase for messages. */
  readonly text: string
}

const projectIn = (path: string): Owner => ({ path, text: `the project in ${path}` })

/**
 * Returns a broker's project file or, without one, its data directory. The standard file and the default data
 * directory both stand for the directory that contains them, so a branch that lacks the file is the same project.
 *
 * @returns undefined for the in-memory broker of a test
 */
export function ownerOf(state: BrokerState): Owner | undefined {
  const { project } = state
  const [data] = dataDirectoriesOf(state)
  if (project === undefined) {
    return data === undefined ? undefined : { path: data, text: `the data directory ${data}` }
  }
  if (project.file === undefined) {
    const isDefault = data !== undefined && DEFAULT_DATA_DIRS.includes(basename(data))
    return projectIn(isDefault ? dirname(data) : project.directory)
  }
  if (hasStandardName(project.file)) return projectIn(project.directory)
  const path = join(project.directory, basename(project.file))
  return { path, text: `the project file ${path}` }
}

export const belongsTo = (state: BrokerState, { directory }: LocalProject): boolean =>
  state.project !== undefined && ownerOf(state)?.path === directory

/**
 * Returns a broker's owner, if the working directory is in a project that neither owns nor started the broker.
 * @param isDeleting whether a project file's broker is also foreign outside any project
 */
export function otherOwnerOf(state: BrokerState, isDeleting = false): Owner | undefined {
  const { project, directories, workingDirectory } = state
  // Such a broker has neither a file nor data that another project could lose.
  if (project?.file === undefined && directories === null) return undefined
  const here = findProject()
  if (here === undefined) {
    // The branch of a worktree can lack the project file.
    const [owner, directory] = [ownerOf(state)!, currentDirectory()]
    const isSibling = directory !== undefined && areSiblingWorktrees(directory, owner.path)
    const isProtected = isDeleting && project?.file !== undefined && !state.isForTests
    return (isSibling || isProtected) && workingDirectory !== directory ? owner : undefined
  }
  if (belongsTo(state, here)) return undefined
  const isStartedHere =
    workingDirectory !== undefined && findProject(workingDirectory)?.directory === here.directory
  return isStartedHere ? undefined : ownerOf(state)
}
