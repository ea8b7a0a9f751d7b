/** The id of the HTML element that holds a report's data: gzipped JSON in base64. */

export const REPORT_ELEMENT = "run";
