//! The parts of a Markdown page that refer to something.

use std::collections::BTreeSet;

#[derive(Default)]
pub struct Page {
    /// The anchors of its headings, as GitHub derives them.
    pub anchors: BTreeSet<String>,
    /// The targets of its links and images.
    pub links: Vec<String>,
    /// Its inline code.
    pub spans: Vec<String>,
    /// The lines of its fenced code blocks.
    pub code_lines: Vec<String>,
}

impl Page {
    pub fn parse(text: &str) -> Page {
        let (mut page, mut prose, mut is_fenced) = (Page::default(), String::new(), false);
        for line in text.lines().map(str::trim) {
            if line.starts_with("```") {
                is_fenced = !is_fenced;
            } else if is_fenced {
                page.code_lines.push(line.to_owned());
            } else {
                if let Some(title) = line.trim_start_matches('#').strip_prefix(' ') {
                    page.add_heading(title);
                }
                prose.extend([line, "\n"]);
            }
        }
        for (index, part) in prose.split("\n\n").flat_map(|paragraph| paragraph.split('`').enumerate()) {
            if index % 2 == 1 {
                page.spans.push(part.to_owned());
                continue;
            }
            for opening in ["](", "]: ", "src=\"", "href=\""] {
                let targets =
                    part.split(opening).skip(1).filter_map(|rest| rest.split([')', '"', ' ', '\n']).next());
                page.links.extend(targets.map(str::to_owned));
            }
        }
        page
    }

    fn add_heading(&mut self, title: &str) {
        let mut slug = title.to_lowercase().replace(' ', "-");
        slug.retain(|c| c.is_alphanumeric() || "-_".contains(c));
        let (mut anchor, mut repeats) = (slug.clone(), 0);
        while !self.anchors.insert(anchor) {
            repeats += 1;
            anchor = format!("{slug}-{repeats}");
        }
    }
}
