import { moduleBase } from '../../env/process/runtime-require.ts'
import { decodeFiles, type PageFile } from './server/page-server.ts'

/** JSON map from file name to gzipped Base64 content. Injected by the build. */
declare const SAMSA_PAGE: string | undefined

/** Returns the console's static files by name. The entry point is `index.html`. */
export async function pageFiles(): Promise<ReadonlyMap<string, PageFile>> {
  return decodeFiles(await loadBundle())
}

async function loadBundle(): Promise<Readonly<Record<string, string>>> {
  if (typeof SAMSA_PAGE === 'string') return JSON.parse(SAMSA_PAGE)
  // When running from source, bundle the page on demand.
  const root = new URL('../../../', moduleBase)
  const { bundlePage } = await import(new URL('scripts/build/page.ts', root).href)
  return (await bundlePage(decodeURIComponent(root.pathname))).files
}
