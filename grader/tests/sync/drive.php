<?php
// Performs one action of a student or a staff member on a scratch Moodle. The action is
// read from standard input as JSON. fake_state.py describes the actions.

define('CLI_SCRIPT', true);
require(getenv('MOODLE_DIR') . '/config.php');
foreach (['adminlib', 'gradelib', 'testing/generator/lib'] as $library) {
    require_once("$CFG->libdir/$library.php");
}
foreach (['mod/assign/locallib', 'mod/assign/lib', 'group/lib', 'grade/grading/lib'] as $library) {
    require_once("$CFG->dirroot/$library.php");
}

class site {
    private $generator;

    function __construct(private int $course) {
        $this->generator = new testing_data_generator();
    }

    private function user($login) {
        return core_user::get_user_by_username("dynamo-$login");
    }

    private function act_as($login) {
        \core\session\manager::set_user($this->user($login));
    }

    private function assignment($id) {
        return new assign(context_module::instance($id), get_coursemodule_from_id('assign', $id), null);
    }

    private function item($id) {
        return $this->assignment($id)->get_grade_item();
    }

    private function draft_area($files) {
        global $USER;
        $item = file_get_unused_draft_itemid();
        foreach ($files as $path => $text) {
            $slash = strrpos("/$path", '/');
            get_file_storage()->create_file_from_string([
                'contextid' => context_user::instance($USER->id)->id, 'component' => 'user',
                'filearea' => 'draft', 'itemid' => $item,
                'filepath' => substr("/$path", 0, $slash + 1), 'filename' => substr($path, $slash),
            ], $text);
        }
        return $item;
    }

    private function feedback_files($assignment, $grade) {
        $context = $assignment->get_context()->id;
        $stored = get_file_storage()->get_area_files(
            $context, 'assignfeedback_file', 'feedback_files', $grade->id ?? -1, 'id', false);
        $files = [];
        foreach ($stored as $file) {
            $files[substr($file->get_filepath(), 1) . $file->get_filename()] = $file->get_content();
        }
        return $files;
    }

    function create_course($students, $password) {
        global $CFG;
        (new admin_setting_enablemobileservice('enablemobilewebservice', '', '', 0))->write_setting('1');
        $this->course = $this->generator->create_course(
            ['fullname' => 'Storage', 'shortname' => uniqid('dynamo-'), 'numsections' => 1])->id;
        $staff = ['teacher' => 'Tess Teacher', 'ta' => 'Theo Assistant'];
        foreach ($staff + $students as $login => $name) {
            [$first, $last] = explode(' ', $name, 2);
            $user = $this->user($login) ?: $this->generator->create_user([
                'username' => "dynamo-$login", 'email' => "$login@example.com",
                'firstname' => $first, 'lastname' => $last,
            ] + ($login == 'teacher' ? ['password' => $password] : []));
            $this->generator->enrol_user($user->id, $this->course, isset($staff[$login]) ? 'editingteacher' : 'student');
        }
        $this->set_filter('');
        return ['url' => $CFG->wwwroot, 'course' => (int) $this->course];
    }

    function add_assignment($name, $settings) {
        $id = (int) $this->generator->create_module('assign', [
            'course' => $this->course, 'name' => $name, 'submissiondrafts' => 0,
            'assignsubmission_file_enabled' => 1, 'assignsubmission_file_maxfiles' => 20,
            'assignsubmission_file_maxsizebytes' => 0, 'assignfeedback_file_enabled' => 1,
            'assignfeedback_comments_enabled' => 1, 'assignfeedback_offline_enabled' => 1,
        ])->cmid;
        $this->configure($id, $settings);
        return $id;
    }

    function configure($id, $settings) {
        global $DB;
        $assignment = $this->assignment($id);
        $context = $assignment->get_context();
        $old = $assignment->get_instance();
        foreach ($settings as $name => $value) {
            $role = $DB->get_field('role', 'id', ['shortname' => 'editingteacher']);
            match ($name) {
                'feedback_files' => $assignment->get_feedback_plugin_by_type('file')->set_config('enabled', (int) $value),
                'rubric' => get_grading_manager($context, 'mod_assign', 'submissions')->set_active_method($value ? 'rubric' : null),
                'all_groups' => assign_capability('moodle/site:accessallgroups', $value ? CAP_ALLOW : CAP_PROHIBIT, $role, $context, true),
                'editing' => assign_capability('moodle/course:manageactivities', $value ? CAP_ALLOW : CAP_PROHIBIT, $role, $context, true),
                'show_grades' => grade_set_setting($this->course, 'report_user_showgrade', (int) $value),
                'decimals' => grade_set_setting($this->course, 'decimalpoints', $value),
                'rescale' => null,
                default => $DB->set_field('assign', $name, $value, ['id' => $old->id]),
            };
        }
        if (isset($settings['grade'])) {
            $instance = $DB->get_record('assign', ['id' => $old->id]);
            $instance->cmidnumber = '';
            assign_grade_item_update($instance);
            if (!empty($settings['rescale'])) {
                assign_rescale_activity_grades(
                    get_course($this->course), $assignment->get_course_module(), 0, $old->grade, 0, $instance->grade);
            }
        }
        rebuild_course_cache($this->course, true);
    }

    function submit($id, $login, $files) {
        $this->act_as($login);
        $notices = [];
        $data = (object) ['files_filemanager' => $this->draft_area($files)];
        if (!$this->assignment($id)->save_submission($data, $notices)) {
            throw new Exception(implode(' ', $notices));
        }
    }

    function press_submit($id, $login) {
        $this->act_as($login);
        $this->assignment($id)->submit_for_grading((object) [], []);
    }

    function remove($id, $login) {
        $this->act_as($login);
        $this->assignment($id)->remove_submission($this->user($login)->id);
    }

    function set_groups($login, $names) {
        $user = $this->user($login)->id;
        groups_delete_group_members($this->course, $user);
        foreach ($names as $name) {
            $group = groups_get_group_by_name($this->course, $name)
                ?: groups_create_group((object) ['courseid' => $this->course, 'name' => $name]);
            groups_add_member($group, $user);
        }
    }

    function rename_group($old, $new) {
        $group = groups_get_group(groups_get_group_by_name($this->course, $old));
        $group->name = $new;
        groups_update_group($group);
    }

    function group_id($name) {
        return (int) groups_get_group_by_name($this->course, $name);
    }

    function participant_number($id, $login) {
        return (string) $this->assignment($id)->get_uniqueid_for_user($this->user($login)->id);
    }

    function extend($id, $login, $due) {
        $assignment = $this->assignment($id);
        $flags = $assignment->get_user_flags($this->user($login)->id, true);
        $flags->extensionduedate = $due;
        $assignment->update_user_flags($flags);
    }

    function override($id, $login, $due) {
        global $DB;
        $key = ['assignid' => $this->assignment($id)->get_instance()->id, 'userid' => $this->user($login)->id];
        $DB->delete_records('assign_overrides', $key);
        $DB->insert_record('assign_overrides', $key + ['duedate' => $due]);
    }

    function mark($id, $login, $grade = null, $comment = null, $files = []) {
        $this->act_as('ta');
        $assignment = $this->assignment($id);
        $user = $this->user($login)->id;
        $old = $assignment->get_user_grade($user, false);
        $comments = $assignment->get_feedback_plugin_by_type('comments');
        $comment ??= $old ? $comments->get_editor_text('comments', $old->id) : '';
        $assignment->save_grade($user, (object) [
            'attemptnumber' => -1, 'sendstudentnotifications' => false, 'grade' => $grade,
            'assignfeedbackcomments_editor' => ['text' => $comment, 'format' => FORMAT_HTML],
            "files_{$user}_filemanager" => $this->draft_area($files + $this->feedback_files($assignment, $old)),
        ]);
    }

    function override_grade($id, $login, $grade) {
        $this->item($id)->update_final_grade($this->user($login)->id, $grade, 'gradebook');
    }

    function lock_grade($id, $login) {
        grade_regrade_final_grades($this->course);
        $this->item($id)->get_grade($this->user($login)->id)->set_locked(true);
    }

    function unenrol($login) {
        global $DB;
        $method = $DB->get_record('enrol', ['courseid' => $this->course, 'enrol' => 'manual']);
        enrol_get_plugin('manual')->unenrol_user($method, $this->user($login)->id);
    }

    function enrol($login) {
        $this->generator->enrol_user($this->user($login)->id, $this->course, 'student');
    }

    function set_filter($status) {
        set_user_preference('assign_filter', $status, $this->user('teacher'));
    }

    function get_filter() {
        return get_user_preferences('assign_filter', '', $this->user('teacher'));
    }

    function backdate($id, $login, $time) {
        global $DB;
        $assignment = $this->assignment($id);
        $user = $this->user($login)->id;
        $row = $assignment->get_instance()->teamsubmission
            ? $assignment->get_group_submission($user, 0, false) : $assignment->get_user_submission($user, false);
        $DB->set_field('assign_submission', 'timemodified', $time, ['id' => $row->id]);
    }

    function expire_token() {
        global $DB;
        $DB->set_field('external_tokens', 'validuntil', 1, ['userid' => $this->user('teacher')->id]);
    }

    function dump($id) {
        global $DB;
        $assignment = $this->assignment($id);
        $number = fn($value) => $value === null || $value === false || $value < 0 ? null : (float) $value;
        $found = [];
        foreach (get_enrolled_users($assignment->get_context(), 'mod/assign:submit') as $user) {
            $key = ['assignment' => $assignment->get_instance()->id, 'userid' => $user->id];
            $grade = $DB->get_record('assign_grades', $key);
            $cell = ['itemid' => $this->item($id)->id, 'userid' => $user->id];
            $found[substr($user->username, strlen('dynamo-'))] = [
                'grade' => $number($grade->grade ?? null),
                'gradebook' => $number($DB->get_field('grade_grades', 'finalgrade', $cell)),
                'modified' => (int) ($grade->timemodified ?? 0),
                'files' => (object) $this->feedback_files($assignment, $grade),
                'comment' => (string) $DB->get_field('assignfeedback_comments', 'commenttext', ['grade' => $grade->id ?? -1]),
                'is_notified' => $DB->get_field('assign_user_flags', 'mailed', $key) === '0',
            ];
        }
        return $found;
    }
}

$request = json_decode(stream_get_contents(STDIN), true);
\core\session\manager::set_user(get_admin());
$reply = (new site($request['course']))->{$request['action']}(...$request['arguments']);
echo "\n", json_encode($reply);
