import { readAsset } from '../../../env/process/assets.ts'
import { notFound } from '../../http/http-error.ts'
import { decodeFiles, type PageFile, PageServer } from './page-server.ts'

/**
 * The codecs are generated code, and zstd is WebAssembly. Without `connect-src`, the site cannot send requests to
 * the broker that serves it.
 */
const SCRIPT_POLICY = "script-src 'self' 'unsafe-eval'; worker-src blob:"

/** Reads the playground's files, which are stored apart from the code. @throws HttpError 404 */
export function playgroundFiles(): ReadonlyMap<string, PageFile> {
  const json = readAsset('samsa-playground.json')
  if (json !== undefined) return decodeFiles(JSON.parse(json))
  throw notFound(
    'This build of samsa does not include the playground. Run samsa playground from the npm package or the executable',
  )
}

/** @param root path prefix, such as `/console/playground` */
export const playgroundServer = (root: string, files = playgroundFiles): PageServer =>
  new PageServer(root, async () => files(), SCRIPT_POLICY)
