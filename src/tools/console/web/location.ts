import { useLayoutEffect, useState } from 'preact/hooks'
import type { About } from '../about.ts'

/** A parsed URL fragment: `#/topics/orders?partition=2` is `{ page: 'topics', path: ['orders'], … }`. */
export interface ConsoleLocation {
  readonly page: string
  readonly path: readonly string[]
  readonly query: Readonly<Record<string, string>>
  /** The playground's lab to which the page belongs, as `NAME` or `NAME?SETTING=VALUE`. */
  readonly lab?: string | undefined
}

export interface PageProps {
  /** The parsed URL fragment, such as `#/topics/orders?partition=2`. */
  readonly place: ConsoleLocation
  readonly about: About
}

export function parseLocation(hash: string): ConsoleLocation {
  const [path = '', query = ''] = hash.replace(/^#?\/?/, '').split('?', 2)
  const [page = '', ...rest] = path.split('/').map(decoded)
  const { lab, ...others } = Object.fromEntries(new URLSearchParams(query))
  return { page, path: rest, query: others, lab }
}

let linkedLab: string | undefined

/** Sets the {@link ConsoleLocation.lab} of all later links. */
export function setLinkedLab(lab: string | undefined): void {
  linkedLab = lab
}

/** Builds an `href` within the console. Omits query values that are undefined or empty. */
export function linkTo(
  path: readonly (string | number)[],
  query: Readonly<Record<string, string | number | undefined>> = {},
): string {
  const given = Object.entries({ lab: linkedLab, ...query }).filter(
    ([, value]) => value !== undefined && value !== '',
  )
  const search = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString()
  const at = path.map((each) => encodeURIComponent(each)).join('/')
  return `#/${at}${search === '' ? '' : `?${search}`}`
}

/** Navigates to a {@link linkTo} result. `replace` replaces the current history entry. */
export function navigate(link: string, options: { replace?: boolean } = {}): void {
  if (!options.replace) {
    location.hash = link
    return
  }
  history.replaceState(null, '', link)
  dispatchEvent(new HashChangeEvent('hashchange'))
}

/** Includes the view that a page has stored in the URL since the last navigation. */
export const currentLocation = (): ConsoleLocation => parseLocation(location.hash)

/** Returns undefined for a query parameter that is absent or no number. */
export const numberIn = (text: string | undefined): number | undefined =>
  text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined

/** Returns the current location and re-renders when it changes. */
export function useLocation(): ConsoleLocation {
  const [place, setPlace] = useState(currentLocation)
  // `useEffect` would run after the first frame, and miss a navigation before it.
  useLayoutEffect(() => {
    const moved = () => setPlace(currentLocation())
    addEventListener('hashchange', moved)
    return () => removeEventListener('hashchange', moved)
  }, [])
  return place
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    return segment
  }
}
