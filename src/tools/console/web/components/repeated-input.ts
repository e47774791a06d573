// The second half of a double click or of a double Enter would activate whatever the first half has put there.

/** The maximum time in ms between the two presses of a double Enter. */
const DOUBLE_PRESS_MS = 500

let lastEnter: KeyboardEvent | undefined

function ignore(event: Event): void {
  event.preventDefault()
  event.stopPropagation()
}

/** A column's heading is pressed twice to sort in descending order. */
const isActionButton = (target: Element): boolean =>
  target.closest('button') !== null && target.closest('[role="columnheader"]') === null

function onClickCapture(event: MouseEvent): void {
  // The click that Enter causes has the count 0.
  if (event.detail > 0) lastEnter = undefined
  if (event.detail > 1 && isActionButton(event.target as Element)) ignore(event)
}

function onKeyDownCapture(event: KeyboardEvent): void {
  const previous = lastEnter
  lastEnter = event.key === 'Enter' ? event : undefined
  if (lastEnter === undefined || previous === undefined) return
  const target = event.target as Element
  const isSoon = event.repeat || event.timeStamp - previous.timeStamp < DOUBLE_PRESS_MS
  // Enter in a field submits its form, and a dialog opens with the focus in its first field.
  const activates =
    target.matches('input') || (target === previous.target && isActionButton(target))
  if (isSoon && activates) ignore(event)
}

function onInputCapture(): void {
  lastEnter = undefined
}

/** The props of an element within which a double click or a double Enter counts once. */
export const IGNORE_REPEATS = { onClickCapture, onKeyDownCapture, onInputCapture }
