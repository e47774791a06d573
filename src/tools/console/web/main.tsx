import { render } from 'preact'
import { App } from './app.tsx'
import { escapeRenderedText } from './rendered-text.ts'

escapeRenderedText()
render(<App />, document.getElementById('app')!)
