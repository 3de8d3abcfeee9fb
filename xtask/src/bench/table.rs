//! Collects benchmark results, computes their ratios, and writes them as Markdown or JSON.
//!
//! Benchmarks print tab-separated lines: `row CASE NAME VALUE UNIT BASELINE` and `note TEXT`.

#[derive(Default)]
pub struct Table {
    rows: Vec<Row>,
    notes: Vec<String>,
}

struct Row {
    case: String,
    name: String,
    value: f64,
    unit: String,
    /// The name of another row of this case, or empty.
    baseline: String,
}

impl Table {
    pub fn note(&mut self, text: &str) {
        if !self.notes.iter().any(|known| known == text) {
            self.notes.push(text.into());
        }
    }

    /// Adds a benchmark's output. Rows of one case stay together; of a time that is measured again the best counts.
    pub fn read(&mut self, output: &str) -> Result<(), String> {
        for line in output.lines() {
            let bad = || format!("`{line}` is not a benchmark result");
            match line.split('\t').collect::<Vec<_>>()[..] {
                ["note", text] => self.note(text),
                ["row", case, name, value, unit, baseline] => {
                    let value = value.parse().ok().filter(|value: &f64| value.is_finite()).ok_or_else(bad)?;
                    let is_same = |row: &&mut Row| (&*row.case, &*row.name, unit) == (case, name, "ms");
                    if let Some(row) = self.rows.iter_mut().find(is_same) {
                        row.value = row.value.min(value);
                        continue;
                    }
                    let at = self.rows.iter().rposition(|row| row.case == case).map_or(self.rows.len(), |at| at + 1);
                    let [case, name, unit, baseline] = [case, name, unit, baseline].map(String::from);
                    self.rows.insert(at, Row { case, name, value, unit, baseline });
                }
                _ => return Err(bad()),
            }
        }
        Ok(())
    }

    pub fn markdown(&self) -> String {
        let mut cells = vec![["case", "what", "result", "ratio"].map(String::from), ["---"; 4].map(String::from)];
        let mut previous = "";
        for row in &self.rows {
            let case = if row.case == previous { "" } else { &row.case };
            previous = &row.case;
            let ratio = self.ratio(row).map(|ratio| format!("{} % of {}", rounded(100.0 * ratio), row.baseline));
            let result = format!("{} {}", rounded(row.value), row.unit);
            cells.push([case.into(), row.name.clone(), result, ratio.unwrap_or_default()]);
        }
        let [a, b, c, d] = [0, 1, 2, 3].map(|column| cells.iter().map(|line| line[column].len()).max().unwrap_or(0));
        let lines = cells
            .iter()
            .map(|[case, name, result, ratio]| format!("| {case:a$} | {name:b$} | {result:>c$} | {ratio:d$} |"));
        let notes = self.notes.iter().map(|note| format!("- {note}"));
        notes.chain([String::new()]).chain(lines).collect::<Vec<_>>().join("\n")
    }

    pub fn json(&self) -> String {
        let object = |row: &Row| {
            let [case, name, unit] = [&row.case, &row.name, &row.unit].map(|text| quoted(text));
            let (baseline, ratio) = match self.ratio(row) {
                Some(ratio) => (quoted(&row.baseline), ratio.to_string()),
                None => ("null".into(), "null".into()),
            };
            let value = row.value;
            format!(
                r#"{{"case":{case},"name":{name},"value":{value},"unit":{unit},"baseline":{baseline},"ratio":{ratio}}}"#
            )
        };
        let notes: Vec<_> = self.notes.iter().map(|note| quoted(note)).collect();
        let rows: Vec<_> = self.rows.iter().map(object).collect();
        format!(r#"{{"notes":[{}],"rows":[{}]}}"#, notes.join(","), rows.join(","))
    }

    /// Times are compared as speeds: twice the time is 0.5.
    fn ratio(&self, row: &Row) -> Option<f64> {
        let baseline = self.rows.iter().find(|other| other.case == row.case && other.name == row.baseline)?;
        let ratio = if row.unit == "ms" { baseline.value / row.value } else { row.value / baseline.value };
        (row.name != row.baseline && ratio.is_finite()).then_some(ratio)
    }
}

/// Three significant digits, or all before the point.
fn rounded(value: f64) -> String {
    let decimals = (2.0 - value.log10().floor()).clamp(0.0, 4.0) as usize;
    format!("{value:.decimals$}")
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\"").replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::Table;

    #[test]
    fn rows_are_grouped_by_case_and_compared_as_speeds() {
        let mut table = Table::default();
        table.read("row\ta\tx\t40\tM/s\t\nrow\tb\tx\t2\tms\t\nnote\t\"v1\"\n").unwrap();
        table.read("row\ta\ty\t10\tM/s\tx\nrow\tb\ty\t4\tms\tx\nnote\t\"v1\"\n").unwrap();
        let expected = r#"- "v1"

| case | what |   result | ratio       |
| ---  | ---  |      --- | ---         |
| a    | x    | 40.0 M/s |             |
|      | y    | 10.0 M/s | 25.0 % of x |
| b    | x    |  2.00 ms |             |
|      | y    |  4.00 ms | 50.0 % of x |"#;
        assert_eq!(table.markdown(), expected);
        let json = table.json();
        assert!(json.starts_with(r#"{"notes":["\"v1\""],"rows":[{"case":"a","#), "{json}");
        assert!(json.ends_with(r#""value":4,"unit":"ms","baseline":"x","ratio":0.5}]}"#), "{json}");
    }

    #[test]
    fn a_broken_result_is_an_error() {
        for line in ["row\ta\tx\tNaN\tms\t", "row\ta\tx\t1"] {
            assert!(Table::default().read(line).unwrap_err().contains(line));
        }
    }
}
